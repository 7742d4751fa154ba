// Shows which events a repair changes, and what has become of them since.
import { Console, useRows } from './api.js';
import { React, h, ui } from './lib.js';
import { loaded, number, rowsTable, stateLabel } from './parts.js';

/** @import {Change} from './api.js' */

/** @param {string} action a repair's action in the audit trail */
export const hasOutcome = (action) => /^call_|^request_run$|box_(replay|republish|discard)$/.test(action);

/** @param {Change} change */
export const changedEvents = ({ first, ids }) => first.length > 0 && h('div', null,
  rowsTable('What the repair changes', first, {
    Name: (row) => h(React.Fragment, null, h('code', { className: 'twinbox-key' }, row.name), row.detail && h('p', { className: 'twinbox-detail' }, row.detail)),
    Consumer: (row) => row.consumer,
    Id: (row) => row.id !== row.name && h('code', { className: 'twinbox-name twinbox-subtle' }, row.id),
  }),
  ids.length > first.length && h('p', null, `The list has the first ${first.length}. There are ${number(ids.length - first.length)} more.`));

/** @param {{repair: number}} props */
export function Outcome({ repair }) {
  const { changed } = React.useContext(Console);
  const [isFinal, setFinal] = React.useState(false);
  const outcome = useRows('outcome', { repair: String(repair) }, isFinal ? 10 : 1);
  const counts = outcome.result?.rows ?? [];
  const all = counts.reduce((sum, row) => sum + row.count, 0);
  const pending = counts.find((row) => row.outcome === 'pending')?.count ?? 0;
  React.useEffect(() => {
    if (outcome.result && !pending && !isFinal) {
      setFinal(true);
      changed();
    }
  }, [outcome.result]);
  const failed = counts.find((row) => row.outcome === 'failed again');
  if (counts.some((row) => row.run)) {
    return h('div', { className: 'twinbox-stack', role: 'status' }, counts.map((row) => h('p', { key: row.run }, stateLabel(row.outcome), ' ', row.run)));
  }
  const variant = failed ? 'danger' : pending ? undefined : counts.some((row) => row.outcome === 'held back') ? 'warning' : 'success';
  return loaded(outcome, () => all > 0 && h(React.Fragment, null,
    h(ui.Progress, { title: 'Outcome', max: all, value: all - pending, variant, label: `${number(all - pending)} of ${number(all)}`, valueText: `${all - pending} of ${all}` }),
    h('div', { className: 'twinbox-row', role: 'status' },
      counts.map((row) => h('span', { key: row.outcome }, stateLabel(row.outcome, `${number(row.count)} ${row.outcome}`)))),
    failed && h('pre', null, failed.error),
    pending > 0 && h('p', { className: 'twinbox-subtle' }, 'Waiting for consume or dispatch, which continue if you leave this page. The audit trail links to the outcome.')));
}
