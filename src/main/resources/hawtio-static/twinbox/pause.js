// The button and dialog that pause or resume a topic's query, its publishing or a consumer.
import { Console, operationsOf, useRows } from './api.js';
import { Dialog } from './dialog.js';
import { OperationForm } from './form.js';
import { React, h, ui } from './lib.js';
import { loaded } from './parts.js';

/** @import {Row, Values} from './api.js' */

/** @param {{part: string, name: string, form(given: Values): React.ReactNode}} props If there are several pauses, the operator chooses one. */
function WhichPause({ part, name, form }) {
  const [chosen, choose] = React.useState('');
  // Keep the first answer, so that the form stays when a commit has ended its pause.
  const first = React.useRef(/** @type {Row[] | undefined} */ (undefined));
  const answer = useRows('pauses');
  first.current ??= answer.result && (answer.result.rows.find((row) => row.part === part && row.name === name)?.report?.pauses ?? []);
  const pauses = first.current;
  if (!pauses) return loaded(answer, () => null);
  return pauses.length < 2 ? form({ pause: '' }) : h(React.Fragment, null,
    h('p', null, 'There are several pauses. Which one has ended?'),
    pauses.map(({ who, reason }, i) => h(ui.Radio, {
      key: reason, id: `twinbox-pause-${i}`, name: 'pause', label: `${reason} (by ${who})`, isChecked: chosen === reason, onChange: () => choose(reason),
    })),
    chosen && form({ pause: chosen }));
}

/** @param {{part: string, name: string, paused: boolean}} props `name` names the consumer or topic to pause */
export function PauseButton({ part, name, paused }) {
  const [verb, setVerb] = React.useState('');
  const { processes } = React.useContext(Console);
  if (processes[0].viewOnly) return null;
  const operation = operationsOf(processes).find((one) => one.name === verb.toLowerCase());
  const next = paused ? 'Resume' : 'Pause';
  const what = part === 'consume' ? name : part;
  const close = () => setVerb('');
  /** @param {Values} given */
  const form = (given) => operation && h(OperationForm, {
    key: given.pause, operation, close, brief: true, consumer: '', given: { part, name, ...given }, action: () => (given.pause ? 'End this pause' : `${verb} ${what}`),
  });
  return h(React.Fragment, null,
    h(ui.Button, { variant: paused ? 'primary' : 'secondary', size: 'sm', 'aria-label': `${next} ${what}`, onClick: () => setVerb(next) }, next),
    operation && h(Dialog, { title: `${verb} ${what}`, close },
      h('p', null, operation.description),
      verb === 'Resume' ? h(WhichPause, { part, name, form }) : form({})));
}
