// The chart of events per minute: bars show published events, and one line for each consumer shows applied messages.
import { h } from './lib.js';
import { number } from './parts.js';

/** @import {Row} from './api.js' */

const COLORS = ['blue', 'orange', 'purple', 'teal', 'green'];

/** @param {{rows: Row[]}} props */
export function Chart({ rows }) {
  const minutes = [...new Set(rows.map((row) => row.minute))];
  const consumers = [...new Set(rows.filter((row) => row.what === 'applied').map((row) => row.name))];
  const most = Math.max(2, ...rows.map((row) => row.events));
  const step = 2 * 10 ** Math.floor(Math.log10(most / 2));
  const top = Math.ceil(most / step) * step;
  const width = 100 / minutes.length;
  /** @param {string} minute */
  const x = (minute) => (minutes.indexOf(minute) + 0.5) * width;
  /** @param {number} events */
  const y = (events) => 100 - 100 * events / top;
  /** @param {number} i */
  const color = (i) => `var(--pf-t--color--${COLORS[i % COLORS.length]}--40)`;
  /** @param {Row} row */
  const what = (row) => (row.what === 'applied' ? `applied by ${row.name}` : 'published');
  const published = rows.filter((row) => row.what === 'published');
  const applied = consumers.map((name) => rows.filter((row) => row.what === 'applied' && row.name === name));
  /** @param {Row[]} line */
  const legend = (line) => `${number(line.reduce((sum, row) => sum + row.events, 0))} ${what(line[0])}`;

  return h('figure', { className: 'twinbox-chart' },
    h('svg', { role: 'img', 'aria-label': `Events per minute, at most ${number(most)}` },
      [0, top / 2, top].map((events) => h('g', { key: events },
        h('line', { x1: 0, x2: '100%', y1: `${y(events)}%`, y2: `${y(events)}%` }),
        h('text', { x: -8, y: `${y(events)}%`, dy: 4, textAnchor: 'end' }, number(events)))),
      minutes.filter((minute) => /[05]:00\+/.test(minute)).map((minute) =>
        h('text', { key: minute, x: `${x(minute)}%`, y: '100%', dy: 20, textAnchor: 'middle' }, minute.slice(11, 16))),
      h('svg', { viewBox: '0 0 100 100', preserveAspectRatio: 'none' },
        published.map(({ minute, events }) =>
          h('rect', { key: minute, className: 'twinbox-bar', x: x(minute) - 0.35 * width, width: 0.7 * width, y: y(events), height: 100 - y(events) })),
        applied.map((line, i) =>
          h('polyline', { key: i, stroke: color(i), points: line.map((row) => `${x(row.minute)},${y(row.events)}`).join(' ') })),
        minutes.map((minute) => h('rect', { key: minute, className: 'twinbox-minute', x: x(minute) - width / 2, width, height: 100 },
          h('title', null, [minute.slice(11, 16), ...rows.filter((row) => row.minute === minute).map((row) => legend([row]))].join('\n')))))),
    h('figcaption', null,
      h('span', null, h('i', { className: 'twinbox-bar' }), legend(published)),
      applied.map((line, i) => h('span', { key: i }, h('i', { style: { background: color(i), height: 3 } }), legend(line))),
      h('span', { className: 'twinbox-subtle' }, `in ${minutes.length} minutes; times are UTC`)));
}
