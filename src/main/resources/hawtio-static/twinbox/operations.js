// The Operations view, which lists built-in and user-defined operations, and the Audit trail view.
import { Console, operationsOf, useRows } from './api.js';
import { OperationForm, Outcome } from './form.js';
import { React, h, router, ui } from './lib.js';
import { empty, leftOut, link, loaded, number, rowsTable, utc } from './parts.js';

/** @param {{consumers: string[]}} props `consumers` are the names of the topic's consumers */
export function Operations({ consumers }) {
  const { processes } = React.useContext(Console);
  const operations = operationsOf(processes);
  const [query] = router.useSearchParams();
  const name = query.get('run');
  const ids = query.get('ids') ?? '';
  const operation = operations.find((candidate) => candidate.name === name);
  const [chosen, choose] = React.useState(processes[0].consumer);
  const consumer = chosen || consumers[0] || '';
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
  const audit = useRows('audit', { ids }, 15);
  return h(React.Fragment, null,
    (repair || ids) && h(ui.Breadcrumb, null,
      h(ui.BreadcrumbItem, null, link('audit', {}, 'Audit trail')), h(ui.BreadcrumbItem, { isActive: true }, repair ? `Repair ${repair}` : ids)),
    repair && h('p', null, 'The current state of the messages or events in this repair, which later repairs may have changed:'),
    repair ? h(Outcome, { key: repair, repair: Number(repair) }) : loaded(audit, (result) => (result.rows.length
      ? h(React.Fragment, null,
        rowsTable('Audit trail', result.rows, {
          When: (row) => h('time', null, utc(row.at)),
          Who: (row) => row.who,
          Action: (row) => h('code', { className: 'twinbox-name' }, row.action),
          For: (row) => row.name,
          Reason: (row) => row.reason,
          Count: (row) => number(row.changed),
          Ids: (row) => h('code', { className: 'twinbox-ids', title: row.ids }, row.ids),
          Outcome: (row) => /^call_|^request_run$|box_(replay|republish)$/.test(row.action) && link('audit', { repair: row.repair }, 'Show'),
        }),
        leftOut(result))
      : empty('No repairs yet', 'This page lists who has made a repair or viewed a payload in this database, and why.'))));
}
