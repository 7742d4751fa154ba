// A list that can be searched, and read page by page.
import { useRows } from './api.js';
import { React, h, router, ui } from './lib.js';
import { empty, loaded, number } from './parts.js';

/** @import {Answer, Row, Values} from './api.js' */

const PAGE_SIZE = 50;

/** @typedef {{answer: Answer, start: number, search: string, go(start: number, search: string): void}} Pages */

/** @type {(operation: string, values?: Values, seconds?: number) => Pages} */
export function usePages(operation, values = {}, seconds = 5) {
  // The URL has the page and the search, so that Back returns to them.
  const [query, setQuery] = router.useSearchParams();
  const [start, search] = [Number(query.get('start')) || 0, query.get('search') ?? ''];
  /** @type {Pages['go']} */
  const go = (first, text) => setQuery({ ...Object.fromEntries(query), start: String(first), search: text }, { replace: true });
  const answer = useRows(operation, { ...values, limit: String(PAGE_SIZE), page_start: String(start), page_search: search }, seconds);
  React.useEffect(() => {
    // The list has become shorter, for example after a repair.
    if (start > 0 && answer.result?.rows.length === 0) go(0, search);
  }, [answer.result]);
  return { answer, start, search, go };
}

/** @param {{pages: Pages, hint: string, show(rows: Row[]): React.ReactNode, none: React.ReactNode}} props `none` is shown if the whole list is empty */
export function Paged({ pages: { answer, start, search, go }, hint, show, none }) {
  const [text, setText] = React.useState(search);
  const total = answer.result?.total ?? 0;
  if (answer.result && !total && !search && !answer.problem) return none;
  return h('div', { className: 'twinbox-stack' },
    h('div', { className: 'twinbox-row twinbox-pages' },
      h(ui.SearchInput, {
        value: text, placeholder: hint, 'aria-label': hint, onChange: (_, value) => setText(value), onSearch: (_, value) => go(0, value.trim()),
        onClear: () => {
          setText('');
          go(0, '');
        },
      }),
      total > PAGE_SIZE && h('div', { className: 'twinbox-row' },
        h(ui.Button, { variant: 'secondary', isDisabled: start === 0, onClick: () => go(start - PAGE_SIZE, search) }, 'Previous'),
        `${number(start + 1)} to ${number(Math.min(start + PAGE_SIZE, total))} of ${number(total)}`,
        h(ui.Button, { variant: 'secondary', isDisabled: start + PAGE_SIZE >= total, onClick: () => go(start + PAGE_SIZE, search) }, 'Next'))),
    loaded(answer, ({ rows }) => (rows.length ? show(rows) : empty('Nothing found', 'No row matches this search.'))));
}
