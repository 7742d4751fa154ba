// Runs the operations in sql/operations, through io.twinbox.operate.Console.
import { React, jolokiaService } from './lib.js';

/** @typedef {Record<string, any>} Row */
/** @typedef {Record<string, string>} Values */
/** @typedef {{name: string, description: string, defaultValue: string | null}} Field */
/** @typedef {{column: string, when: Values, pattern: string, text: string}} StateName */
/** @typedef {{name: string, description: string, fields: Field[], forConsumer: boolean, refused: boolean, builtIn: boolean, stateNames: StateName[]}} Operation */
/** @typedef {{mbean: string, topic: string, consumer: string, takesRequests: boolean, viewOnly: boolean, showPayloads: boolean, camel: string, routes: Values, operations: Operation[]}} Process */
/** @typedef {{rows: Row[], notes: string[], changed: boolean, total: number | null, repair: Change | null}} Result */
/** @typedef {{number: number, action: string, count: number, ids: string[], first: {name: string, consumer: string | null, id: string, detail?: string}[]}} Change */
/** @typedef {{title: string, text: string}} Problem */
/** @typedef {{result?: Result, problem?: Problem, at?: Date}} Answer */
/** @typedef {{operation: string, ids: string, consumer: string, asGroup?: boolean}} Repair */

const NO_ANSWER = { title: 'Twinbox is not responding', text: 'Twinbox or its database is busy or has stopped.' };

/** The pause between polls is this multiple of the last query's duration, so that an open tab puts little load on a large database. */
const PAUSE_FACTOR = 50;

/** Caps the pause between polls, so that one slow response does not freeze a view for minutes. */
const MAX_PAUSE_MILLIS = 60_000;

/** The views share the topic's `processes` (several only in a local run) and `changes`, a count of commits that makes them reload. */
export const Console = React.createContext(
  /** @type {{processes: Process[], changes: number, changed(): void, open(repair: Repair): void}} */ ({}));

/** @returns {Promise<Process[]>} a description of each Twinbox instance in this JVM that serves a console */
export async function describe() {
  const mbeans = await jolokiaService.search('io.twinbox:type=Console,*');
  return Promise.all(mbeans.sort().map(async (mbean) => ({ ...JSON.parse(await jolokiaService.execute(mbean, 'describe', [])), mbean })));
}

/** @type {(processes: Process[]) => Operation[]} */
export const operationsOf = (processes) => [...new Map(processes.flatMap((process) => process.operations).map((one) => [one.name, one])).values()];

/**
 * Replaces the states in an operation's rows with the manual's names, which io.twinbox.operate.StateName lists.
 * @type {(process: Process, operation: string, rows?: Row[]) => void}
 */
function nameStates(process, operation, rows = []) {
  for (const { column, when, pattern, text } of process.operations.find(({ name }) => name === operation)?.stateNames ?? []) {
    for (const row of rows) {
      if (Object.entries(when).every(([name, value]) => new RegExp(`^${value}$`).test(row[name]))) row[column] &&= row[column].replace(new RegExp(pattern), text);
    }
  }
}

/**
 * @param {Process[]} processes
 * @param {string} operation
 * @param {Values} values
 * @param {{consumer?: string, commit?: boolean}} options
 * @returns {Promise<Answer>}
 */
export async function run(processes, operation, values, { consumer = '', commit = false } = {}) {
  const able = processes.filter((process) => process.operations.some(({ name }) => name === operation));
  const chosen = able.find((process) => process.consumer === consumer) ?? able[0];
  const unsure = commit ? ' The audit trail shows whether the change was made.' : '';
  // A listing then shows an id in place of a key that would not select its event.
  const json = JSON.stringify({ ...values, 'for people': '' });
  const answer = await read(jolokiaService.execute(chosen.mbean, 'run', [operation, json, consumer, commit]), operation, unsure);
  nameStates(chosen, operation, answer.result?.rows);
  return answer;
}

/** @type {(key: string, value: unknown, context?: {source: string}) => unknown} keeps a number as text if JavaScript could round it */
const keepDigits = (_, value, context) => (typeof value === 'number' && context && context.source.length > 15 ? context.source : value);

/**
 * @param {Promise<string>} response
 * @param {string} operation the operation's name, for the title of an error
 * @param {string} unsure the text to append to an error if the operation's outcome is unknown
 * @returns {Promise<Answer>}
 */
async function read(response, operation, unsure = '') {
  try {
    const json = JSON.parse(await response, keepDigits);
    if (json.unavailable) {
      return { problem: { title: 'The database is unavailable', text: `${json.error}${unsure}` } };
    }
    return json.error ? { problem: { title: `${operation} failed`, text: json.error } } : { result: json, at: new Date() };
  } catch {
    await leaveIfLoggedOut();
    return { problem: { ...NO_ANSWER, text: `${NO_ANSWER.text}${unsure}` } };
  }
}

/** Reloads the page if its session has ended. That leads to the login, and from there back to this page. */
export const leaveIfLoggedOut = () => fetch('user').then(({ status }) => status === 401 && location.reload(), () => {});

/** @type {(operation: string, values?: Values, seconds?: number) => Answer} */
export const useRows = (operation, values = {}, seconds = 5) =>
  usePolling(JSON.stringify([operation, values]), (processes) => run(processes, operation, values), seconds);

/** Polls the overview of every other topic in the database, and returns one row for each topic. */
export const useOtherTopics = () => usePolling('other topics', async ([process]) => {
  const answer = await read(jolokiaService.execute(process.mbean, 'otherTopics', []), 'Reading the other topics');
  nameStates(process, 'overview', answer.result?.rows.flatMap((other) => other.facts));
  return answer;
}, 5);

/**
 * Polls while the browser tab is visible. After an error, it keeps the rows of the last successful response.
 * @param {string} question a key for the request; polling restarts when the key changes
 * @param {(processes: Process[]) => Promise<Answer>} ask
 * @param {number} seconds the minimum pause between polls
 * @returns {Answer}
 */
function usePolling(question, ask, seconds) {
  const { processes, changes } = React.useContext(Console);
  const [answer, setAnswer] = React.useState(/** @type {Answer & {question?: string}} */ ({}));
  React.useEffect(() => {
    let wanted = true;
    let timer = 0;
    let lastMillis = 0;
    /** @param {Answer} next */
    const show = (next) => wanted && setAnswer((last) => ({ ...(last.question === question && next.problem ? last : {}), ...next, question }));
    async function poll() {
      let pause = 1000;
      if (!document.hidden) {
        const start = performance.now();
        // Show an error if the request hangs for 15 seconds, so that old rows do not look current.
        const overdue = window.setTimeout(show, 15_000, { problem: NO_ANSWER });
        const next = await ask(processes);
        window.clearTimeout(overdue);
        if (!wanted) return;
        show(next);
        // Only two slow results in a row lengthen the pause. A single one may have waited for the database to come back, or for the page to load.
        const millis = next.result ? performance.now() - start : 0;
        pause = Math.max(seconds * 1000, Math.min(PAUSE_FACTOR * Math.min(millis, lastMillis), MAX_PAUSE_MILLIS));
        lastMillis = millis;
      }
      timer = window.setTimeout(poll, pause);
    }
    poll();
    return () => {
      wanted = false;
      window.clearTimeout(timer);
    };
  }, [question, changes]);
  return answer.question === question ? answer : {};
}
