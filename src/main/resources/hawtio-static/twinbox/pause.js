// The button and dialog that pause or resume a topic's query, its publishing or a consumer.
import { Console, operationsOf } from './api.js';
import { Dialog } from './dialog.js';
import { OperationForm } from './form.js';
import { React, h, ui } from './lib.js';

/** @param {{part: string, name: string, paused: boolean}} props `name` names the consumer or topic to pause */
export function PauseButton({ part, name, paused }) {
  const [verb, setVerb] = React.useState('');
  const { processes } = React.useContext(Console);
  if (processes[0].viewOnly) return null;
  const operation = operationsOf(processes).find((one) => one.name === verb.toLowerCase());
  const next = paused ? 'Resume' : 'Pause';
  const what = part === 'consume' ? name : part;
  const close = () => setVerb('');
  return h(React.Fragment, null,
    h(ui.Button, { variant: paused ? 'primary' : 'secondary', size: 'sm', 'aria-label': `${next} ${what}`, onClick: () => setVerb(next) }, next),
    operation && h(Dialog, { title: `${verb} ${what}`, close },
      h('p', null, operation.description),
      h(OperationForm, { operation, close, brief: true, consumer: '', given: { part, name }, action: () => `${verb} ${what}` })));
}
