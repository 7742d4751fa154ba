// The page of one stored result of reconcile, which prints as a report.
import { figures, scope, terms, times } from './amounts.js';
import { useRows } from './api.js';
import { h, router, ui } from './lib.js';
import { empty, link, loaded, plural, stateLabel, utc } from './parts.js';

/** @import {Row} from './api.js' */

/** @type {Record<string, import('./parts.js').Cell>} the columns of the list of results */
export const RESULTS = {
  Report: (row) => link('report', { number: row.number }, `No. ${row.number}`),
  Compared: (row) => h('time', null, utc(row.checked_at)),
  Totals: (row) => `${row.consumer}/${row.name || 'events'}`,
  Result: (row) => stateLabel(row.result, row.report.accepted_at ? `${row.result}, accepted` : row.result),
  Period: (row) => scope(row.report)[0][1],
  Reason: (row) => row.reason,
};

/** @param {Row} report */
function verdict({ name, result, differing_groups: differing, accepted_at: accepted }) {
  if (!name) return result === 'balanced' ? 'No faulty events were found. This says nothing about amounts.' : 'The events were not confirmed.';
  if (result === 'balanced') return 'Balanced. Every group of the period was compared, and is equal.';
  if (result === 'different') return `Different in ${plural(differing, 'group')}. ${accepted ? 'The differences were accepted, and not corrected.' : 'This has not been accepted.'}`;
  return `${result[0].toUpperCase()}${result.slice(1)}. This is no proof that the ledger balances.`;
}

export function Report() {
  const [query] = router.useSearchParams();
  return loaded(useRows('reconcile-results', { page_search: query.get('number') || '0' }, 15), ({ rows }) => {
    if (rows.length === 0) return empty('No such report', 'This topic has no result with that number.');
    const { report } = rows[0];
    return h('article', { className: 'twinbox-report twinbox-stack' },
      h('div', { className: 'twinbox-row twinbox-tools' },
        h(ui.Breadcrumb, null, h(ui.BreadcrumbItem, null, link('operations', { run: 'reconcile-results' }, 'All results'))),
        h(ui.Button, { variant: 'secondary', onClick: () => window.print() }, 'Print')),
      h(ui.Title, { headingLevel: 'h2', size: '2xl' }, `Reconciliation of ${report.consumer}/${report.name || 'events'}`),
      h('p', { className: 'twinbox-verdict', 'data-health': report.result === 'balanced' ? 'ok' : 'needs repair' }, verdict(report)),
      terms([['Report', `No. ${report.number}`], ['Topic', report.topic], ['Compared', times(report.checked_at)], ['Run', report.scheduled ? 'scheduled' : 'on demand']]),
      terms(scope(report)),
      figures(report),
      report.totals.length > 0 && h('small', null, 'PostgreSQL is the ledger. A positive difference means that it is too high. A missing amount counts as 0.'));
  });
}
