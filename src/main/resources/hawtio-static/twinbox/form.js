// The form that runs an operation. It shows a dry run, asks for a reason, commits, and then shows the outcome.
import { Console, run } from './api.js';
import { Committing } from './dialog.js';
import { React, h, ui } from './lib.js';
import { Outcome, changedEvents, hasOutcome } from './outcome.js';
import { leftOut, number, plural, problemAlert, rowsTable, utc, viewOnly } from './parts.js';
import { RESULTS } from './report.js';
import { Reveal } from './reveal.js';

/** @import {Answer, Field, Operation, Result, Values} from './api.js' */

/** @param {Field} field */
const isAskedLast = (field) => field.name === 'reason' && field.defaultValue === null;

/** @type {(field: Field, value: string, set: (value: string) => void, autoFocus?: boolean) => React.ReactNode} */
function input({ name, description, defaultValue }, value, set, autoFocus) {
  const id = `twinbox-${name}`;
  const isRequired = defaultValue === null;
  const props = { id, value, isRequired, autoFocus, required: isRequired, placeholder: defaultValue ?? '', 'aria-describedby': `${id}-help` };
  return h(ui.FormGroup, { key: name, fieldId: id, isRequired, label: name[0].toUpperCase() + name.slice(1).replaceAll('_', ' ') },
    // Use a text area for ids and responses, because a single-line input would join pasted lines.
    name === 'ids' || name === 'answer'
      ? h(ui.TextArea, { ...props, rows: 2, resizeOrientation: 'vertical', onChange: (_, text) => set(text) })
      : h(ui.TextInput, { ...props, pattern: isRequired ? '.*\\S.*' : undefined, onChange: (_, text) => set(text) }),
    h(ui.FormHelperText, null, h(ui.HelperText, { id: `${id}-help` }, h(ui.HelperTextItem, null, description))));
}

/** @type {(submit: () => void, ...children: React.ReactNode[]) => React.ReactNode} */
const form = (submit, ...children) => h(ui.Form, {
  noValidate: false,
  isWidthLimited: true,
  onSubmit: (event) => {
    event.preventDefault();
    submit();
  },
}, ...children);

/** @param {Result} result */
const notes = (result) => result.notes.map((note, i) => h(ui.Alert, { key: i, variant: 'warning', isInline: true, isPlain: true, title: note }));

/** @param {Result} result */
const figures = ({ rows }) => rows.length === 1 && Object.values(rows[0]).every((value) => typeof value === 'number')
  && Object.entries(rows[0]).map(([name, value]) => `${number(value)} ${name.replaceAll('_', ' ')}`).join(', ');

/**
 * Our own repairs record each change in the audit trail. A folder's own operation has no effect if it only reports counts of 0.
 * @type {(operation: Operation, result: Result) => boolean}
 */
const hasEffect = ({ builtIn }, { repair, changed, rows }) => (builtIn
  ? repair !== null
  : changed && !(rows.length === 1 && Object.values(rows[0]).every((value) => value === 0)));

/** @type {(operation: Operation, result: Result, committed?: boolean) => string} */
function summary(operation, result, committed) {
  const retried = operation.builtIn ? result.rows[0]?.requested : undefined;
  return retried === undefined
    ? [committed ? 'Committed' : 'Dry run', figures(result)].filter(Boolean).join(': ')
    : `${plural(retried, 'message')} ${committed ? 'will' : 'would'} be tried again.`;
}

/** @type {Record<string, import('./parts.js').Cell>} */
const REJECTED = {
  'Event key': (row) => row.event_key,
  Reason: (row) => row.reason,
  'Last seen': (row) => utc(row.last_seen_at),
  Watermark: (row) => utc(row.watermark ?? ''),
  Row: (row) => h('div', { key: row.id }, h('code', { className: 'twinbox-name' }, row.id), h(Reveal, { id: row.id, what: 'the row' })),
};

/** @type {(result: Result, operation: Operation) => React.ReactNode} */
const rows = (result, { builtIn, name }) => (result.rows.length
  ? rowsTable('Result', result.rows, builtIn ? { 'produce-rejects': REJECTED, 'reconcile-results': RESULTS }[name] : undefined)
  : h('p', { className: 'twinbox-subtle' }, 'No rows.'));

/**
 * @param {{operation: Operation, consumer: string, initial?: Values, given?: Values, danger?: boolean, brief?: boolean, action?: (count: number) => string, close?: () => void, done?: () => void}} props
 *   `initial` fills in fields that the user can still edit. Only dialogs pass the other optional props.
 *   `given` presets fields and hides their inputs, and `brief` hides the result's rows.
 */
export function OperationForm({ operation, consumer, initial, given = {}, danger, brief, action, close, done }) {
  const { processes, changed } = React.useContext(Console);
  const fields = operation.fields.filter((field) => !(field.name in given) && !isAskedLast(field));
  const reasonField = operation.fields.find(isAskedLast);
  const [values, setValues] = React.useState({ ...initial, ...given });
  const [reason, setReason] = React.useState('');
  const [busy, setBusy] = React.useState(/** @type {'' | 'dry run' | 'commit'} */ (''));
  const [answer, setAnswer] = React.useState(/** @type {Answer & {values?: Values, committed?: boolean}} */ ({}));
  const tellDialog = React.useContext(Committing);
  React.useEffect(() => tellDialog(busy === 'commit'), [busy]);

  async function dryRun() {
    if (busy) return;
    setBusy('dry run');
    // Some repairs skip what has been decided for the same reason, so use a reason that no commit can have had.
    const all = reasonField ? { ...values, reason: `dry run at ${new Date().toISOString()}`, 'dry run': '' } : values;
    setAnswer({ ...await run(processes, operation.name, all, { consumer }), values });
    setBusy('');
  }
  const startsAtOnce = Boolean(close) && fields.length === 0 && !operation.refused;
  React.useEffect(() => {
    if (startsAtOnce || operation.builtIn && operation.name === 'reconcile-results') dryRun();
  }, []);

  // Editing a field discards the dry run's result, which hides the commit button until the next dry run.
  const { result, problem, committed } = answer.values === values ? answer : /** @type {typeof answer} */ ({});
  async function commit() {
    if (busy) return;
    setBusy('commit');
    // The server changes only what the dry run has shown, and only if that is still in the same state.
    const shown = result?.repair ? JSON.stringify(result.repair) : '';
    const next = await run(processes, operation.name, { ...values, ...(reasonField && { reason }), 'dry run': shown }, { consumer, commit: true });
    setAnswer({ ...next, values, committed: true });
    setBusy('');
    changed();
    if (next.result) done?.();
  }
  const changes = result && hasEffect(operation, result);
  const asks = changes && !committed;
  const planned = asks && action?.(result.repair?.ids.length ?? 0);
  const closeButton = close && h(ui.Button, {
    variant: committed ? 'secondary' : 'link', autoFocus: committed, isDisabled: busy === 'commit', onClick: close,
  }, asks ? 'Cancel' : 'Close');
  if (operation.refused) return h(React.Fragment, null, viewOnly(), h('div', null, closeButton));

  return h(React.Fragment, null,
    !(close && committed && result) && (!startsAtOnce || problem) && form(dryRun,
      fields.map((field) => input(field, values[field.name] ?? '', (value) => busy === 'commit' || setValues({ ...values, [field.name]: value }))),
      h('div', null, h(ui.Button, { type: 'submit', variant: asks ? 'secondary' : 'primary', isAriaDisabled: Boolean(busy) }, reasonField ? 'Dry run' : 'Run'))),
    busy && !result && h(ui.Spinner, { size: 'lg', 'aria-label': 'Running' }),
    problemAlert(problem),
    result && h(React.Fragment, null,
      (result.changed || reasonField) && h(ui.Alert, {
        variant: !changes ? 'warning' : committed && !hasOutcome(result.repair?.action ?? '') ? 'success' : 'info', isInline: true, isLiveRegion: true,
        title: !changes ? (committed ? 'Nothing was changed' : 'There is nothing to commit')
          : planned ? `This would ${planned[0].toLowerCase()}${planned.slice(1)}` : summary(operation, result, committed),
      }, asks && (busy === 'commit' ? 'Committing. This can no longer be cancelled.' : 'Nothing has changed yet.')),
      result.repair && changedEvents(result.repair),
      !brief && !((result.changed || reasonField) && (figures(result) || !result.rows.length)) && rows(result, operation),
      leftOut(result),
      notes(result),
      committed && result.repair && hasOutcome(result.repair.action) && h(Outcome, { repair: result.repair.number })),
    asks
      ? form(commit,
        reasonField && input(reasonField, reason, setReason, true),
        h('div', { className: 'twinbox-row' }, h(ui.Button, { type: 'submit', variant: danger ? 'danger' : 'primary', isLoading: busy === 'commit' }, planned || 'Commit'), closeButton))
      : closeButton && h('div', null, closeButton));
}
