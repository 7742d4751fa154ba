// Registers Twinbox's console as a page in Hawtio, and renders its navigation.
import { Console, describe, leaveIfLoggedOut, useOtherTopics, useRows } from './api.js';
import { Events } from './events.js';
import { Failures } from './failures.js';
import { React, eventService, h, hawtio, router, ui } from './lib.js';
import { Audit, Operations } from './operations.js';
import { Overview, worst } from './overview.js';
import { number, stateLabel } from './parts.js';
import { RepairDialog } from './repair.js';
import { Report } from './report.js';

/** @import {Process, Repair} from './api.js' */

/** @type {Process[]} */
let all = [];

export function plugin() {
  document.head.append(Object.assign(document.createElement('link'), { rel: 'stylesheet', href: new URL('page.css', import.meta.url) }));
  // A logout clears the other tabs at once. A tab that has missed it, or whose session has expired, finds out when it is shown again.
  const tabs = new BroadcastChannel(document.baseURI);
  eventService.onLogout(() => tabs.postMessage('logged out'));
  tabs.onmessage = () => location.replace('../../login');
  document.addEventListener('visibilitychange', () => document.hidden || leaveIfLoggedOut());
  window.setInterval(markOutdatedPage, 5000);
  letBackLeaveJmx();
  hawtio.addPlugin({
    id: 'twinbox', title: 'Twinbox', path: '/twinbox', order: 1, component: Page,
    isActive: async () => (all = all.length ? all : await describe()).length > 0,
  });
}

/** If an MBean is selected, the page JMX moves on to a URL that names it. Back would return to the first URL, and be sent on again. */
function letBackLeaveJmx() {
  const push = history.pushState.bind(history);
  history.pushState = (state, title, url) => {
    const isRedirect = [location.pathname, String(url)].every((path) => path.includes('/hawtio/jmx')) && !/\/jmx\/.*[?&]nid=/.test(location.href);
    (isRedirect ? history.replaceState.bind(history) : push)(state, title, url);
  };
}

/** Hawtio's own pages keep their last numbers if a request fails. Ours say so themselves. */
async function markOutdatedPage() {
  const { classList } = document.body;
  if (document.hidden || document.getElementById('twinbox-view')) return classList.remove('twinbox-offline');
  const status = await fetch('user', { signal: AbortSignal.timeout(10_000) }).then((response) => response.status, () => 503);
  // After an outage, the page may show MBeans that no longer exist.
  if (status === 401 || (status === 200 && classList.contains('twinbox-offline'))) location.reload();
  if (status !== 200) classList.add('twinbox-offline');
}

function Page() {
  const [changes, setChanges] = React.useState(0);
  const [repair, open] = React.useState(/** @type {Repair | undefined} */ (undefined));
  const [query, setQuery] = router.useSearchParams();
  const chosen = query.get('topic') ?? sessionStorage.getItem('twinbox.topic');
  const { topic } = all.find((process) => process.topic === chosen) ?? all[0];
  React.useEffect(() => {
    sessionStorage.setItem('twinbox.topic', topic);
    // Internal links omit the topic, so add it to the URL. A URL that the user shares then opens the same topic.
    if (query.get('topic') !== topic && all.some((process) => process.topic !== topic)) {
      setQuery({ ...Object.fromEntries(query), topic }, { replace: true });
    }
  }, [topic, query]);
  React.useEffect(() => {
    // If the focused link or button has been removed, move the keyboard focus to the view.
    if (document.activeElement === document.body) document.getElementById('twinbox-view')?.focus({ preventScroll: true });
  }, [query, repair]);
  // Back must not leave a dialog open on another view.
  React.useEffect(() => open(undefined), [router.useLocation().pathname, query.get('group'), query.get('for')]);
  const processes = all.filter((process) => process.topic === topic);
  return h(Console.Provider, { value: { processes, changes, changed: () => setChanges((count) => count + 1), open } },
    h(Views, { key: topic, topic, choose: (name) => setQuery({ topic: name, ...(query.has('for') && { for: String(query.get('for')) }) }) }),
    // Render the dialog outside the views, so that it stays open when the repaired group of failures disappears.
    repair && h(RepairDialog, { repair, close: () => open(undefined) }));
}

/** @param {{topic: string, choose(topic: string): void}} props */
function Views({ topic, choose }) {
  const topics = [...new Set(all.map((process) => process.topic))];
  const overview = useRows('overview');
  const others = useOtherTopics();
  const facts = overview.result?.rows ?? [];
  const failures = facts.filter(({ state }) => state.startsWith('dead') || state === 'failing').reduce((sum, { count }) => sum + count, 0);
  const consumers = [...new Set(facts.filter(({ step }) => step === 'inbox').map(({ name }) => name))];
  /** @type {Record<string, [string, React.ReactNode]>} */
  const views = {
    overview: ['Overview', h(Overview, { overview, others, topics })],
    failures: ['Failures', h(Failures)],
    events: ['Events', h(Events)],
    operations: ['Operations', h(Operations, { consumers })],
    audit: ['Audit trail', h(Audit)],
  };
  /** @param {string} name */
  const health = (name) => {
    const { result, problem } = name === topic ? overview : others;
    return result && !problem && worst(name === topic ? facts : result.rows.find((other) => other.topic === name)?.facts ?? []);
  };
  const buttons = [...new Set([...topics, ...(others.result?.rows ?? []).filter((other) => other.facts.length > 0).map((other) => other.topic)])].filter(Boolean).sort().map((name) => {
    const state = health(name);
    const elsewhere = !topics.includes(name);
    return h(ui.ToggleGroupItem, {
      key: name, isSelected: name === topic, isDisabled: elsewhere, onChange: () => choose(name),
      title: elsewhere ? 'This process has no folder of this topic' : undefined,
      text: h(React.Fragment, null, name, ' ', state && stateLabel(state)),
    });
  });
  const path = router.useLocation().pathname.split('/')[2];
  const view = Object.hasOwn(views, path) ? path : 'overview';
  return h(React.Fragment, null,
    h(ui.PageSection, { className: 'twinbox twinbox-head', hasBodyWrapper: false },
      h('div', { className: 'twinbox-row' },
        h(ui.Title, { headingLevel: 'h1' }, topic ? `Topic ${topic}` : 'Twinbox'),
        all[0].viewOnly && h(ui.Label, null, 'View only'),
        buttons.length > 1 && h(ui.ToggleGroup, { 'aria-label': 'Topic' }, buttons),
        overview.at && h('small', null, `Updated ${overview.at.toISOString().slice(11, 19)} UTC`)),
      h(ui.Nav, { variant: 'horizontal-subnav', 'aria-label': 'Twinbox' },
        h(ui.NavList, null, Object.entries(views).map(([name, [title]]) => h(ui.NavItem, { key: name, isActive: name === view && path !== 'report' },
          h(router.Link, { to: `/twinbox/${name}` }, title,
            name === 'failures' && failures > 0 && h(ui.Label, { isCompact: true, color: 'red' }, number(failures)))))))),
    h(ui.PageSection, { id: 'twinbox-view', tabIndex: -1, className: 'twinbox twinbox-stack', hasBodyWrapper: false, isFilled: true },
      path === 'report' ? h(Report) : views[view][1]));
}
