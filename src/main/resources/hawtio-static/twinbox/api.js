// Runs the operations in sql/operations, through io.twinbox.operate.Console.
import { React, jolokiaService } from './lib.js';

/** @typedef {Record<string, any>} Row */
/** @typedef {Record<string, string>} Values */
/** @typedef {{name: string, description: string, defaultValue: string | null}} Field */
/** @typedef {{name: string, description: string, fields: Field[], forConsumer: boolean, refused: boolean}} Operation */
/** @typedef {{mbean: string, topic: string, consumer: string, viewOnly: boolean, showPayloads: boolean, operations: Operation[]}} Process */
/** @typedef {{rows: Row[], notes: string[], changed: boolean, total: number | null, repair: {number: number, ids: string} | null}} Result */
/** @typedef {{title: string, text: string}} Problem */
/** @typedef {{result?: Result, problem?: Problem, at?: Date}} Answer */
/** @typedef {{operation: string, ids: string, consumer: string, advice: string, holdsBack?: number, idempotencyKey?: string, asGroup?: boolean}} Repair */

const NO_ANSWER = { title: 'Twinbox does not answer', text: 'It or its database is busy or has stopped, or your login has expired.' };
const LOGGED_OUT = { title: 'Your login has expired', text: 'Reload the page to log in again.' };

/** A view waits this many times as long as its statement took, so that an open tab costs little however much is stored. */
const PAUSE_FACTOR = 50;

/** One slow response must not freeze a view for minutes. */
const MAX_PAUSE_MILLIS = 60_000;

/** `processes` are those of the topic: one, except in a local run. `changes` counts the commits, so that views read again. */
export const Console = React.createContext(
  /** @type {{processes: Process[], changes: number, changed(): void, open(repair: Repair): void}} */ ({}));

/** @returns {Promise<Process[]>} those in this JVM that run maintain */
export async function describe() {
  const mbeans = await jolokiaService.search('io.twinbox:type=Console,*');
  return Promise.all(mbeans.sort((a, b) => a.length - b.length)
    .map(async (mbean) => ({ ...JSON.parse(await jolokiaService.execute(mbean, 'describe', [])), mbean })));
}

/** @type {(processes: Process[]) => Operation[]} */
export const operationsOf = (processes) => [...new Map(processes.flatMap((process) => process.operations).map((one) => [one.name, one])).values()];

/**
 * @param {Process[]} processes
 * @param {string} operation
 * @param {Values} values
 * @param {{consumer?: string, commit?: boolean}} options
 * @returns {Promise<Answer>}
 */
export function run(processes, operation, values, { consumer = '', commit = false } = {}) {
  const able = processes.filter((process) => process.operations.some(({ name }) => name === operation));
  const { mbean } = able.find((process) => process.consumer === consumer) ?? able[0];
  const unsure = commit ? ' The audit trail shows whether the change was made.' : '';
  return read(jolokiaService.execute(mbean, 'run', [operation, JSON.stringify(values), consumer, commit]), operation, unsure);
}

/**
 * @param {Promise<string>} response
 * @param {string} operation what was asked
 * @param {string} unsure what to add if it is not known whether that happened
 * @returns {Promise<Answer>}
 */
async function read(response, operation, unsure = '') {
  try {
    const json = JSON.parse(await response);
    if (json.unavailable) {
      return { problem: { title: 'The database is unavailable', text: `${json.error}${unsure}` } };
    }
    return json.error ? { problem: { title: `${operation} failed`, text: json.error } } : { result: json, at: new Date() };
  } catch {
    const problem = await fetch('user').then(({ status }) => (status === 401 ? LOGGED_OUT : NO_ANSWER), () => NO_ANSWER);
    return { problem: { ...problem, text: `${problem.text}${unsure}` } };
  }
}

/** @type {(operation: string, values?: Values, seconds?: number) => Answer} */
export const useRows = (operation, values = {}, seconds = 5) =>
  usePolling(JSON.stringify([operation, values]), (processes) => run(processes, operation, values), seconds);

/** A row for each other topic of the database, with the `facts` of its overview. */
export const useOtherTopics = () =>
  usePolling('other topics', ([{ mbean }]) => read(jolokiaService.execute(mbean, 'otherTopics', []), 'Reading the other topics'), 5);

/**
 * Asks again and again while the tab is visible. After a problem, the last rows stay.
 * @param {string} question identifies what is asked
 * @param {(processes: Process[]) => Promise<Answer>} ask
 * @param {number} seconds the shortest pause
 * @returns {Answer}
 */
function usePolling(question, ask, seconds) {
  const { processes, changes } = React.useContext(Console);
  const [answer, setAnswer] = React.useState(/** @type {Answer & {question?: string}} */ ({}));
  React.useEffect(() => {
    let wanted = true;
    let timer = 0;
    /** @param {Answer} next */
    const show = (next) => wanted && setAnswer((last) => ({ ...(last.question === question && next.problem ? last : {}), ...next, question }));
    async function poll() {
      let pause = 1000;
      if (!document.hidden) {
        const start = performance.now();
        // Old rows must not look current while a request hangs.
        const overdue = window.setTimeout(show, 15_000, { problem: NO_ANSWER });
        const next = await ask(processes);
        window.clearTimeout(overdue);
        if (!wanted) return;
        show(next);
        // The first pause is short, because the browser is busy while it loads the page.
        pause = Math.max(seconds * 1000, next.result && timer ? Math.min(PAUSE_FACTOR * (performance.now() - start), MAX_PAUSE_MILLIS) : 0);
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
