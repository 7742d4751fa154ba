// The buttons that repair a failure, and their dialog.
import { Console, operationsOf } from './api.js';
import { Dialog } from './dialog.js';
import { OperationForm } from './form.js';
import { React, h, ui } from './lib.js';
import { number, plural, viewOnly } from './parts.js';

/** @import {Repair, Row} from './api.js' */

/**
 * The button labels of the repairs. A repair with a `single` label takes one message at a time, because the operator must look up
 * each call at the external service. At-most-once calls are the exception, and can be settled as a group.
 * @type {Record<string, {verb: string, single?: string, danger?: boolean}>}
 */
const REPAIRS = {
  'inbox-replay': { verb: 'Replay' },
  'outbox-replay': { verb: 'Replay' },
  'inbox-discard': { verb: 'Discard', danger: true },
  'outbox-discard': { verb: 'Discard', danger: true },
  'inbox-assign-key': { verb: 'Assign keys to' },
  'call-repeat': { verb: 'Use a new key for' },
  'call-same-account': { verb: 'Confirm the same account for', danger: true },
  'call-answer': { verb: 'Apply', single: 'Apply with a response' },
  'call-never-made': { verb: 'Call again with a new key for', single: 'Call again with a new key', danger: true },
};

/** @param {string} operation */
const noun = (operation) => (operation.startsWith('outbox') ? 'event' : 'message');

/**
 * @param {{failure: Row, consumer: string, chosen: string[], all?: Row}} props
 *   `all` is the whole group of failures to repair. It is undefined if the user has selected individual messages.
 */
export function RepairButtons({ failure, consumer, chosen, all }) {
  const { open, processes } = React.useContext(Console);
  if (processes[0].viewOnly) return viewOnly();
  /** @type {string[]} */
  const operations = failure.repairs?.split(', ') ?? [];
  const count = all ? all.count : chosen.length;
  const asGroup = Boolean(failure.at_most_once) && (Boolean(all) || count > 1);
  return h('div', { className: 'twinbox-row' },
    operations.map((operation, i) => {
      const { verb, danger } = REPAIRS[operation];
      const single = asGroup ? undefined : REPAIRS[operation].single;
      // In upper case, an id cannot be mistaken for another event's key.
      const ids = all ? all.group : chosen.join('\n').toUpperCase();
      return h(ui.Button, {
        key: operation,
        variant: i === 0 && !danger ? 'primary' : 'secondary',
        isDanger: danger,
        isDisabled: single ? count !== 1 || Boolean(all) : count === 0,
        onClick: () => open({ operation, ids, consumer, asGroup }),
      }, single ?? `${verb} ${all && count > 1 ? `all ${number(count)}` : plural(count, noun(operation))}`);
    }),
    !asGroup && operations.some((operation) => REPAIRS[operation].single) && (all || count !== 1)
      && h('span', { className: 'twinbox-subtle' }, 'Select one message to settle its call.'));
}

/** @param {{repair: Repair, close(): void}} props */
export function RepairDialog({ repair, close }) {
  const operation = operationsOf(React.useContext(Console).processes).find(({ name }) => name === repair.operation);
  const [isDone, setDone] = React.useState(false);
  if (!operation) return null;
  const { verb, danger } = REPAIRS[operation.name];
  const single = repair.asGroup ? undefined : REPAIRS[operation.name].single;
  const title = single ?? `${verb} ${noun(operation.name)}s`;
  return h(Dialog, { title, description: repair.consumer ? `Consumer ${repair.consumer}` : 'Outbox', danger, close },
    // What the dialog says about a message comes only from its dry run, because the list behind it may be out of date.
    !isDone && !operation.name.endsWith('replay') && h('p', null, operation.description),
    !isDone && h('p', null, 'Later events with the same ordering key will follow once these are applied or discarded.'),
    h(OperationForm, {
      operation, danger, close, consumer: repair.consumer, done: () => setDone(true),
      action: (count) => `${verb} ${plural(count, noun(operation.name))}`,
      given: { id: repair.ids, ids: repair.ids, error_like: '' },
    }));
}
