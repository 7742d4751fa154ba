// The Operations view, which lists built-in and user-defined operations, and the Audit trail view.
import { Console, operationsOf } from './api.js';
import { OperationForm } from './form.js';
import { React, h, router, ui } from './lib.js';
import { Outcome, hasOutcome } from './outcome.js';
import { Paged, usePages } from './paging.js';
import { empty, link, rowsTable, utc } from './parts.js';

/** @param {{consumers: string[]}} props `consumers` are the names of the topic's consumers */
export function Operations({ consumers }) {
  const { processes } = React.useContext(Console);
  const operations = operationsOf(processes);
  const [query] = router.useSearchParams();
  const name = query.get('run');
  const ids = query.get('ids') ?? '';
  const operation = operations.find((candidate) => candidate.name === name);
  const [chosen, choose] = React.useState('');
  const consumer = chosen || query.get('consumer') || processes[0].consumer || consumers[0] || '';
  if (!operation) {
    return rowsTable('Operations', operations, {
      Operation: (row) => link('operations', { run: row.name }, h('code', { className: 'twinbox-name' }, row.name)),
      Does: (row) => row.description,
      For: (row) => row.refused && h(ui.Label, { isCompact: true }, 'operators'),
    });
  }
  return h(React.Fragment, null,
    h(ui.Breadcrumb, null, h(ui.BreadcrumbItem, null, link('operations', {}, 'All operations')), h(ui.BreadcrumbItem, { isActive: true }, name)),
    h('div', null, h(ui.Title, { headingLevel: 'h2' }, name), h('p', { className: 'twinbox-prose' }, operation.description)),
    operation.forConsumer && consumer && h(ui.Form, { isWidthLimited: true },
      h(ui.FormGroup, { label: 'Consumer', fieldId: 'twinbox-chosen-consumer' },
        h(ui.FormSelect, { id: 'twinbox-chosen-consumer', value: consumer, onChange: (_, value) => choose(value) },
          consumers.map((value) => h(ui.FormSelectOption, { key: value, value, label: value }))))),
    h(OperationForm, { key: `${name} ${consumer} ${ids}`, operation, consumer: operation.forConsumer ? consumer : '', initial: { ids, name: query.get('name') ?? '' } }));
}

export function Audit() {
  const [query] = router.useSearchParams();
  const repair = query.get('repair');
  const ids = query.get('ids') ?? '';
  const pages = usePages('audit', { ids }, 15);
  const none = empty('No repairs yet', 'This page lists who has made a repair or viewed a payload in this database, and why.');
  return h(React.Fragment, null,
    (repair || ids) && h(ui.Breadcrumb, null,
      h(ui.BreadcrumbItem, null, link('audit', {}, 'Audit trail')), h(ui.BreadcrumbItem, { isActive: true }, repair ? `Repair ${repair}` : ids)),
    repair && h('p', null, 'The current state of the messages or events in this repair, which later repairs may have changed:'),
    repair ? h(Outcome, { key: repair, repair: Number(repair) }) : h(Paged, { pages, none, hint: 'Search a key, person, action or reason', show: auditTable }));
}

/** @param {import('./api.js').Row[]} rows */
const auditTable = (rows) => rowsTable('Audit trail', rows, {
  'When and who': (row) => h('div', null, h('time', null, utc(row.at)), h('small', null, row.who)),
  Action: (row) => h('div', null, h('code', { className: 'twinbox-name' }, row.action),
    hasOutcome(row.action) && h('small', null, link('audit', { repair: row.repair }, 'Show the outcome'))),
  For: (row) => row.name,
  Reason: (row) => row.reason,
  Changed: (row) => h('code', { className: 'twinbox-key' }, row.events),
});
