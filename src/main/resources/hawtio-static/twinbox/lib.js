// The libraries that Hawtio shares with its plugins.

/** @param {string} name */
async function load(name) {
  const versions = Reflect.get(window, 'twinbox').shared[name];
  return (await Object.values(versions)[0].get())();
}

/** @typedef {{name: string, getProperty(key: string): string | undefined}} TreeNode */

/**
 * @typedef {object} Hawtio
 * @property {{addPlugin(plugin: object): void}} hawtio
 * @property {{onLogout(listener: () => void): void}} eventService
 * @property {{execute(mbean: string, operation: string, args: unknown[]): Promise<string>, search(mbean: string): Promise<string[]>}} jolokiaService
 * @property {{getTree(): Promise<{find(filter: (node: TreeNode) => boolean): TreeNode | null}>}} workspace
 * @property {import('react').Context<{setSelectedNode(node: TreeNode | null): void}>} PluginNodeSelectionContext
 */

/**
 * @type {[typeof import('react'), typeof import('react-router-dom'), typeof import('@patternfly/react-core'),
 *   typeof import('@patternfly/react-table'), Hawtio]}
 */
export const [React, router, ui, table, { hawtio, eventService, jolokiaService, workspace, PluginNodeSelectionContext }] = await Promise.all([
  load('react'), load('react-router-dom'), load('@patternfly/react-core'), load('@patternfly/react-table'), load('@hawtio/react'),
]);

/**
 * Creates a React element. String children are rendered as text, never as HTML.
 * @type {<P extends object>(type: string | import('react').ComponentType<P>,
 *   props?: (Partial<NoInfer<P>> & Record<string, unknown>) | null, ...children: import('react').ReactNode[]) => import('react').ReactElement}
 */
export const h = /** @type {any} */ (React.createElement);
