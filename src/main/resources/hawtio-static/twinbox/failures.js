// The Failures view, which lists failures grouped by error, and the messages of a selected group.
import { Console, useRows } from './api.js';
import { React, h, router, ui } from './lib.js';
import { ago, empty, errorText, eventLink, leftOut, link, loaded, number, plural, rowsTable, stateLabel, storedId, utc } from './parts.js';
import { RepairButtons } from './repair.js';

/** @import {Answer, Row} from './api.js' */

/** @param {Row} group */
const where = (group) => (group.part === 'outbox' ? 'outbox' : group.name);

/** @param {Row} group */
const state = (group) => h('div', { className: 'twinbox-row' },
  stateLabel(group.state), group.call_state && h(ui.Label, { variant: 'outline' }, `call ${group.call_state}`));

export function Failures() {
  const id = router.useSearchParams()[0].get('group');
  const failures = useRows('failures', { limit: '200' });
  if (id) {
    return h(Group, { key: id, id, failures });
  }
  return loaded(failures, (result) => (result.rows.length
    ? h(React.Fragment, null,
      rowsTable('Failures', result.rows, {
        Count: (group) => h('strong', { className: 'twinbox-figure' }, number(group.count)),
        'Error, for example': (group) => link('failures', { group: group.group }, errorText(group.error || 'No error was recorded')),
        'First event': (group) => group.event_key && eventLink(group.event_key),
        Where: where,
        State: state,
        'Holds back': (group) => group.holds_back > 0 && number(group.holds_back),
        First: (group) => ago(group.first_at),
        Last: (group) => ago(group.last_at),
      }),
      leftOut(result))
    : empty('No failures', 'No event or message of this topic is failing or dead.', 'success')));
}

/** @param {{id: string, failures: Answer}} props */
function Group({ id, failures }) {
  const members = useRows('failure-group', { group: id });
  const [ticked, setTicked] = React.useState(/** @type {string[]} */ ([]));
  const { changes } = React.useContext(Console);
  React.useEffect(() => setTicked([]), [changes]);
  // Keep a message selected until a commit, even if it leaves the group. An empty selection would make a repair act on the whole group.
  const tick = (/** @type {Row} */ row) => setTicked(ticked.includes(row.id) ? ticked.filter((other) => other !== row.id) : [...ticked, row.id]);
  const rows = members.result?.rows ?? [];
  const chosen = ticked.filter((one) => rows.some((row) => row.id === one));

  return h(React.Fragment, null,
    h(ui.Breadcrumb, null, h(ui.BreadcrumbItem, null, link('failures', {}, 'All failures')), h(ui.BreadcrumbItem, { isActive: true }, id)),
    loaded(failures, (result) => {
      const group = result.rows.find((row) => row.group === id);
      if (!group) {
        return empty('This group is empty now', 'Its messages were applied or discarded, or have another error or state.');
      }
      const lookUp = group.call_state === 'unknown';
      const isReplayed = group.state.startsWith('dead') && rows.length > 0 && rows.every((row) => row.next_attempt_at);
      const differ = rows.some((row) => row.error !== group.error);
      const failure = { ...group, idempotency_key: rows.find((row) => row.id === chosen[0])?.idempotency_key };
      const ids = group.part === 'inbox' ? chosen.map(storedId) : chosen;
      return h(React.Fragment, null,
        h(ui.Card, { isCompact: true },
          h(ui.CardHeader, { actions: { actions: state(group), hasNoOffset: true } },
            h(ui.CardTitle, { component: 'h2' }, `${plural(group.count, group.part === 'outbox' ? 'event' : 'message')} in ${where(group)}`,
              group.holds_back > 0 && `, holding back ${number(group.holds_back)} more`),
            h('small', null, 'First ', ago(group.first_at), group.last_at && ', last ', ago(group.last_at))),
          h(ui.CardBody, { className: 'twinbox-stack' },
            h('pre', null, differ && h('small', null, 'For example:'), group.error),
            h('p', null, isReplayed ? 'The messages below have been replayed, and are waiting for their consumer.' : group.advice),
            h(RepairButtons, { failure, consumer: group.part === 'inbox' ? group.name : '', chosen: ids, all: ticked.length ? undefined : group }),
            ticked.length > 0 && h('div', null, h(ui.Button, { variant: 'link', isInline: true, onClick: () => setTicked([]) }, 'Clear the selection')))),
        !failures.problem && loaded(members, (list) => h(React.Fragment, null,
          rowsTable('Messages of the group', rows, {
            Select: (row) => h(ui.Checkbox, { id: `tick-${row.id}`, 'aria-label': `Select ${row.key ?? row.id}`, isChecked: ticked.includes(row.id), onChange: () => tick(row) }),
            Event: (row) => eventLink(row.key ?? storedId(row.id), row.event_key ?? undefined),
            Type: (row) => row.type,
            'Ordering key': (row) => row.ordering_key && eventLink(row.ordering_key),
            'Idempotency key to look up': (row) => lookUp && !group.at_most_once && h('code', { className: 'twinbox-name' }, row.idempotency_key),
            Called: (row) => lookUp && h('time', null, utc(row.called_at ?? '')),
            Attempts: (row) => !lookUp && row.attempts,
            'Last failed': (row) => !lookUp && ago(row.last_failed_at),
            'Next attempt': (row) => row.next_attempt_at && h('time', null, utc(row.next_attempt_at)),
            Error: (row) => !lookUp && differ && errorText(row.error),
          }),
          leftOut(list))));
    }));
}
