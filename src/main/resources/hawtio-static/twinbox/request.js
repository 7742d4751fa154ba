// The button and dialog that ask the service to run a query or reconcile now.
import { Console, operationsOf } from './api.js';
import { Dialog } from './dialog.js';
import { OperationForm } from './form.js';
import { React, h, ui } from './lib.js';

/** @param {{job: string, name: string, label: string}} props `name` is a topic, or TOPIC/SOURCE for a query */
export function RequestButton({ job, name, label }) {
  const [isOpen, setOpen] = React.useState(false);
  const { processes } = React.useContext(Console);
  const operation = operationsOf(processes).find((one) => one.name === 'request-run');
  if (processes[0].viewOnly || !processes[0].takesRequests || !operation) return null;
  const title = job === 'produce' ? `Run the query ${name}` : `Reconcile ${name}`;
  const close = () => setOpen(false);
  return h('div', null,
    h(ui.Button, { variant: 'secondary', size: 'sm', onClick: () => setOpen(true) }, label),
    isOpen && h(Dialog, { title, close },
      h('p', null, job === 'produce' ? 'Every new row becomes an event, which the consumers apply.' : 'This looks for lost events, and compares the amounts.', ' The schedule stays as it is.'),
      h(OperationForm, { operation, close, brief: true, consumer: '', given: { job, name }, action: () => title })));
}
