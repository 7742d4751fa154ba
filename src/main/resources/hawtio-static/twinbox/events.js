// The Events view, which finds events by id, ordering key or event key prefix, and shows how far each has been processed.
import { Console, run, useRows } from './api.js';
import { React, h, router, ui } from './lib.js';
import { empty, eventLink, leftOut, link, loaded, problemAlert, stateLabel, utc } from './parts.js';
import { RepairButtons } from './repair.js';
import { Reveal } from './reveal.js';

/** @import {Answer, Row} from './api.js' */

const UUID = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;

/** @param {Row} row */
const inOutbox = (row) => /^unpublished$|^dead event$|in the outbox$/.test(row.state);

export function Events() {
  const [query, setQuery] = router.useSearchParams();
  const wanted = query.get('for') ?? '';
  const [text, setText] = React.useState(wanted);
  React.useEffect(() => setText(wanted), [wanted]);
  return h(React.Fragment, null,
    h(ui.SearchInput, {
      className: 'twinbox-search', value: text, placeholder: 'Id, key or ordering key', 'aria-label': 'Id, key or ordering key',
      onChange: (_, value) => setText(value), onSearch: (_, value) => setQuery({ for: value.trim() }),
    }),
    wanted
      ? h(Found, { wanted })
      : empty('Follow an event', 'Enter the beginning of its event key, such as an invoice number. An id, a key from the log or an ordering key works too.'));
}

/** @param {{wanted: string}} props */
function Found({ wanted }) {
  return loaded(useRows('search', { for: wanted }, 10), (result) => (result.rows.length
    ? h(React.Fragment, null,
      leftOut(result),
      Number(result.total) >= 1000 && h('p', null, 'Even more event keys may have this beginning. Enter more of the key.'),
      [...new Set(result.rows.map((row) => row.event))].map((id) => h(Event, { key: id, rows: result.rows.filter((row) => row.event === id) })))
    : empty('Nothing found', h('div', { className: 'twinbox-stack' },
      h('p', null, 'No event has this id or ordering key, no message of this topic has this key, and no event key begins with these whole words. '
        + 'Upper and lower case must match. If Twinbox no longer stores the key, as after the retention period, enter the whole event key.'),
      result.notes.map((note) => h('p', { key: note }, note))))));
}

/** @param {{rows: Row[]}} props `rows` has the event's state at each consumer */
function Event({ rows }) {
  const { processes } = React.useContext(Console);
  const [{ event, name, title, type, topic, ordering_key: orderingKey }] = rows;
  // Offer repairs and the payload only for events of this console's topic, because both need a process of the event's topic.
  const isHere = [topic, ''].includes(processes[0].topic);
  const [look, setLook] = React.useState(/** @type {Answer | undefined} */ (undefined));
  const stored = rows.find((row) => row.stored_id)?.stored_id;
  const id = rows[0].emitted_at || rows[0].event_key ? event : stored;
  const audited = UUID.test(event) ? event : id || `key:${event}`;
  const shown = look?.result?.rows[0];
  const payloadButton = processes[0].showPayloads && id && h(ui.Button, {
    variant: 'link', isInline: true, onClick: async () => setLook(look ? undefined : await run(processes, 'payload', { id })),
  }, look ? 'Hide payload' : 'Show payload (audited)');
  const actions = isHere && h('div', { className: 'twinbox-row' }, link('audit', { ids: audited }, 'Its audit trail'), payloadButton);
  return h(ui.Card, { isCompact: true },
    h(ui.CardHeader, { actions: { actions, hasNoOffset: true } },
      h(ui.CardTitle, { component: 'h2' }, h('code', { className: 'twinbox-key' }, title ?? name), ' ', type && h(ui.Label, { variant: 'outline' }, type)),
      h('small', null, topic && `Topic ${topic}. `, (title ?? name) !== event && `Id ${event}. `, orderingKey && 'Ordering key ', orderingKey && eventLink(orderingKey))),
    h(ui.CardBody, { className: 'twinbox-stack' },
      rows[0].changed && h(ui.Alert, {
        variant: 'danger', isInline: true, title: 'Its event key was used again',
        actionLinks: isHere && link('operations', { run: 'accept-changed', ids: event }, 'Accept this changed row'),
      }, rows[0].changed),
      problemAlert(look?.problem),
      look?.result && (shown
        ? h('pre', { tabIndex: 0, 'aria-label': 'Payload and attributes' }, shown.payload, h('small', null, `Attributes: ${shown.attributes}`))
        : h('p', null, 'The payload is no longer stored.')),
      rows.filter((row, i) => !inOutbox(row) || rows.findIndex(inOutbox) === i).map((row) => h(Progress, { key: `${row.consumer} ${row.stored_id}`, row, isHere }))));
}

/** @param {{row: Row, isHere: boolean}} props */
function Progress({ row, isHere }) {
  const isCancelled = row.state.startsWith('cancelled');
  const neverEmitted = isCancelled || (row.state === 'discarded in the outbox' && !row.emitted_at);
  const trouble = row.state.startsWith('dead') ? 'danger' : row.state.startsWith('failing') ? 'warning' : undefined;
  const id = React.useId();
  /** @type {(title: string, time: string | null, variant?: 'success' | 'danger' | 'warning' | 'info') => React.ReactNode} */
  const step = (title, time, variant = time ? 'success' : undefined) =>
    h(ui.ProgressStep, {
      id: `${id}${title.split(' ')[0]}`, titleId: `${id}${title.split(' ')[0]}-title`,
      variant: variant ?? 'pending', description: time && utc(time), 'aria-label': `${title}: ${variant ?? 'not yet'}`,
    }, title);
  const times = row.attempts === 1 ? 'once' : `${row.attempts} times`;
  const stored = row.stored_id;
  return h('section', { className: 'twinbox-progress' },
    h('div', null, h('h3', null, inOutbox(row) || !row.consumer ? 'All consumers' : row.consumer), stateLabel(row.state)),
    h('div', { className: 'twinbox-stack' },
      neverEmitted ? h('p', null, `This event was ${isCancelled ? 'cancelled' : 'discarded'} at ${utc(row.discarded_at)}, and never published.`) : h(ui.ProgressStepper, { 'aria-label': 'Progress' },
        row.due_at ? step('Scheduled for', row.due_at, 'info') : step('Emitted', row.emitted_at, 'success'),
        inOutbox(row) && row.attempts ? step(`Rejected ${times}`, null, trouble) : step('Published', row.published_at, inOutbox(row) ? undefined : 'success'),
        row.last_failed_at ? step(row.attempts ? `Tried ${times}` : 'Tried', row.last_failed_at, trouble ?? 'info')
          : row.waits_for ? step('Held back', null, 'warning') : step('Tried', row.applied_at),
        row.discarded_at ? step('Discarded', row.discarded_at, 'info') : step('Applied', row.applied_at)),
      row.waits_for && h('p', null, 'Waits for ', eventLink(row.waits_for_event_key ?? row.waits_for, row.waits_for_title ?? row.waits_for_event_key ?? row.waits_for), ', an earlier event with the same ordering key.'),
      row.error && h('pre', null, row.error),
      row.next_attempt_at && h('p', null, `The next attempt is at ${utc(row.next_attempt_at)}.`),
      row.call_state && h('p', null, `The state of its call: ${row.call_state}.`, row.idempotency_key && !row.at_most_once
        && h(React.Fragment, null, ' Its idempotency key is ', h('code', null, row.idempotency_key), ', plus any suffix that call.camel.yaml adds.')),
      row.call_state && stored && isHere && h(Reveal, { id: stored, what: 'what the service said' }),
      row.repairs && !isHere && h('p', null, `To repair it, open the console of the topic ${row.topic}.`),
      row.repairs && isHere && h(RepairButtons, { failure: row, consumer: stored ? row.consumer : '', chosen: [stored ?? row.event] }),
      row.discarded_at && isHere && !isCancelled && h('p', null, link('audit', { ids: stored ?? row.event }, 'Who discarded it, and why'))));
}
