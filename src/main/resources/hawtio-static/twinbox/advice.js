// The steps that end the trouble in the overview.
import { h } from './lib.js';
import { link } from './parts.js';

/** @import {Row} from './api.js' */

/** @param {string} text a command or a setting. `retire` needs no folder, so it links to its form */
function code(text) {
  const name = /^twinbox retire --name=([^'\s]+)/.exec(text)?.[1];
  return name ? link('operations', { run: 'retire', name }, h('code', null, text)) : h('code', null, text);
}

/** @param {{facts: Row[]}} props */
export function Advice({ facts }) {
  const steps = new Map(facts.filter((fact) => fact.advice).reverse().map((fact) => [String(fact.advice), fact.name]));
  return steps.size > 0 && h('div', { className: 'twinbox-advice' },
    h('p', null, h('b', null, 'What to do'), h('small', null, "Run commands in the project's folder, with the settings of this deployment.")),
    [...steps].reverse().map(([advice, name]) => h('p', { key: advice },
      h('b', null, `${name}: `), ...advice.split('`').map((part, i) => (i % 2 ? code(part) : part)))));
}
