// The steps that end the trouble in the overview.
import { Console } from './api.js';
import { React, h } from './lib.js';
import { link } from './parts.js';

/** @import {Process, Row} from './api.js' */

/** @type {(command: string, process: Process) => React.ReactNode} returns the name of the page's button or view that does the same, if there is one */
function control(command, { viewOnly, takesRequests }) {
  if (command.startsWith('twinbox failures ')) return link('failures', {}, 'Failures');
  const job = takesRequests && /^twinbox request-run --job=(\w+)/.exec(command)?.[1];
  const button = command.startsWith('twinbox resume ') ? 'Resume' : job && (job === 'produce' ? 'Run now' : 'Reconcile now');
  return !viewOnly && button && h('b', null, button);
}

/** @type {(text: string, isOwn: boolean) => React.ReactNode} links a command to its form. Only `retire` works for another topic */
function code(text, isOwn) {
  const run = /^twinbox (retire|reconcile-accept|accept-changed|accept-refused|changed-rows) [^']*$/.exec(text)?.[1];
  const values = Object.fromEntries([...text.matchAll(/--(name|consumer)=(\S+)/g)].map(([, name, value]) => [name, value]));
  return run && (isOwn || run === 'retire') ? link('operations', { run, ...values }, h('code', null, text)) : h('code', null, text);
}

/** @param {{facts: Row[], own: Row[]}} props `own` are the facts of the topic whose buttons the page has */
export function Advice({ facts, own }) {
  const [process] = React.useContext(Console).processes;
  const steps = new Map(facts.filter((fact) => fact.advice).reverse().map((fact) => [String(fact.advice), fact]));
  /** @type {(parts: string[], isOwn: boolean) => React.ReactNode[]} every second part is a command or a setting */
  function sentences(parts, isOwn) {
    const controls = parts.map((part) => isOwn && control(part, process));
    return parts.map((part, i) => (i % 2 ? controls[i] || code(part, isOwn) : controls[i + 1] ? part.replace(/run $/, 'use ').replace(/Run $/, 'Use ') : part));
  }
  return steps.size > 0 && h('div', { className: 'twinbox-advice' },
    h('p', null, h('b', null, 'What to do'), h('small', null, "Run commands in the project's folder, with the settings of this deployment.")),
    [...steps].reverse().map(([advice, fact]) => h('p', { key: advice }, h('b', null, `${fact.name}: `), ...sentences(advice.split('`'), own.includes(fact)))));
}
