// The Failures view, which lists failures grouped by error, and the messages of a selected group.
import { Console, useRows } from './api.js';
import { React, h, router, ui } from './lib.js';
import { Paged, usePages } from './paging.js';
import { ago, empty, errorText, eventLink, link, loaded, number, plural, rowsTable, stateLabel, utc } from './parts.js';
import { RepairButtons } from './repair.js';

/** @import {Row} from './api.js' */

const EMPTY_GROUP = empty('This group is empty now', 'Its messages were applied or discarded, or have another error or state.');

/** @param {Row} group returns its id without the end that ties it to a listing. In the console, the dry run fixes what a repair covers */
const idOf = (group) => group.group.split('-', 2).join('-');

/** @param {Row} group */
const where = (group) => (group.part === 'outbox' ? 'outbox' : group.name);

/** @param {Row} group */
const state = (group) => h('div', { className: 'twinbox-row' },
  stateLabel(group.state), group.call_state && h(ui.Label, { variant: 'outline' }, `call ${group.call_state}`));

/** @param {Row[]} groups */
const groupsTable = (groups) => rowsTable('Failures', groups, {
  Count: (group) => h('strong', { className: 'twinbox-figure' }, number(group.count)),
  'Error, for example': (group) => link('failures', { group: idOf(group) }, errorText(group.error || 'No error was recorded')),
  'First event': (group) => group.event_key && eventLink(group.event_key, group.title ?? undefined),
  Where: where,
  State: state,
  'Holds back': (group) => group.holds_back > 0 && number(group.holds_back),
  First: (group) => ago(group.first_at),
  Last: (group) => ago(group.last_at),
});

export function Failures() {
  const id = router.useSearchParams()[0].get('group');
  return id ? h(Group, { key: id, id }) : h(Groups);
}

function Groups() {
  const none = empty('No failures', 'No event or message of this topic is failing or dead.', 'success');
  return h(Paged, { pages: usePages('failures'), hint: 'Search errors and keys', show: groupsTable, none });
}

/** @param {{member: string}} props a message or event of a group that has become empty, for example because its messages are now dead letters */
function Successor({ member }) {
  return loaded(useRows('failures', { page_search: member }), ({ rows }) => (rows.length
    ? h(React.Fragment, null, h('p', null, 'This group is empty now, because its error or state has changed. It has moved here:'), groupsTable(rows))
    : EMPTY_GROUP));
}

/** @param {{id: string}} props */
function Group({ id }) {
  const failures = useRows('failures', { page_search: id });
  const pages = usePages('failure-group', { group: id });
  const lastMember = React.useRef('');
  const [ticked, setTicked] = React.useState(/** @type {string[]} */ ([]));
  const { changes } = React.useContext(Console);
  React.useEffect(() => setTicked([]), [changes]);
  // Keep a message selected until a commit, even if it leaves the group or the page. An empty selection would make a repair act on the whole group.
  const isTicked = (/** @type {Row} */ row) => ticked.includes(row.id);
  const tick = (/** @type {Row} */ row) => setTicked(isTicked(row) ? ticked.filter((one) => one !== row.id) : [...ticked, row.id]);
  const rows = pages.answer.result?.rows ?? [];
  lastMember.current = rows.at(-1)?.id ?? lastMember.current;

  return h(React.Fragment, null,
    h(ui.Breadcrumb, null, h(ui.BreadcrumbItem, null, link('failures', {}, 'All failures')), h(ui.BreadcrumbItem, { isActive: true }, id)),
    loaded(failures, (result) => {
      const group = result.rows.find((row) => idOf(row) === id);
      if (!group) {
        return lastMember.current ? h(Successor, { member: lastMember.current }) : EMPTY_GROUP;
      }
      const lookUp = group.call_state === 'unknown';
      const isReplayed = group.state.startsWith('dead') && rows.length > 0 && rows.every((row) => row.next_attempt_at);
      const differ = rows.some((row) => row.error !== group.error);
      return h(React.Fragment, null,
        h(ui.Card, { isCompact: true },
          h(ui.CardHeader, { actions: { actions: state(group), hasNoOffset: true } },
            h(ui.CardTitle, { component: 'h2' }, `${plural(group.count, group.part === 'outbox' ? 'event' : 'message')} in ${where(group)}`,
              group.holds_back > 0 && `, holding back ${number(group.holds_back)} more`),
            h('small', null, 'First ', ago(group.first_at), group.last_at && ', last ', ago(group.last_at))),
          h(ui.CardBody, { className: 'twinbox-stack' },
            h('pre', null, differ && h('small', null, 'For example:'), group.error),
            h('p', null, isReplayed ? 'The messages below have been replayed, and are waiting for their consumer.' : group.advice),
            h(RepairButtons, { failure: group, consumer: group.part === 'inbox' ? group.name : '', chosen: ticked, all: ticked.length ? undefined : { ...group, group: id } }),
            ticked.length > 0 && h('div', null, h(ui.Button, { variant: 'link', isInline: true, onClick: () => setTicked([]) }, 'Clear the selection')))),
        !failures.problem && h(Paged, { pages, hint: 'Search errors and keys', none: null, show: () =>
          rowsTable('Messages of the group', rows, {
            Select: (row) => h(ui.Checkbox, { id: `tick-${row.id}`, 'aria-label': `Select ${row.title ?? row.event_key ?? row.key ?? row.id}`, isChecked: isTicked(row), onChange: () => tick(row) }),
            Event: (row) => eventLink(row.key ?? row.id, row.title ?? row.event_key ?? undefined),
            Type: (row) => row.type,
            'Ordering key': (row) => row.ordering_key && eventLink(row.ordering_key),
            'Idempotency key to look up': (row) => lookUp && !group.at_most_once && h('code', { className: 'twinbox-name' }, row.idempotency_key),
            Called: (row) => lookUp && h('time', null, utc(row.called_at ?? '')),
            Attempts: (row) => !lookUp && row.attempts,
            'Last failed': (row) => !lookUp && ago(row.last_failed_at),
            'Next attempt': (row) => row.next_attempt_at && h('time', null, utc(row.next_attempt_at)),
            Error: (row) => !lookUp && differ && errorText(row.error),
          }) }));
    }));
}
