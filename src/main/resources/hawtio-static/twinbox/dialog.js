// The dialog around the form of an operation. It cannot be closed during a commit, because that would look like cancelling it.
import { React, h, ui } from './lib.js';

/** Lets the form tell its dialog whether a commit is under way. */
export const Committing = React.createContext(/** @type {(isCommitting: boolean) => void} */ (() => {}));

/** @param {{title: string, description?: string, danger?: boolean, close(): void, children?: React.ReactNode}} props */
export function Dialog({ title, description, danger, close, children }) {
  const [isCommitting, setCommitting] = React.useState(false);
  return h(ui.Modal, { isOpen: true, variant: 'medium', onClose: isCommitting ? undefined : close, className: 'twinbox', 'aria-labelledby': 'twinbox-dialog' },
    h(ui.ModalHeader, { labelId: 'twinbox-dialog', title, description, titleIconVariant: danger ? 'warning' : undefined }),
    h(ui.ModalBody, { className: 'twinbox-stack' }, h(Committing.Provider, { value: setCommitting }, children)));
}
