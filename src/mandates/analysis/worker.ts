import { openBudget } from '../model/acts.ts';
import { runTask, type Task, type TaskInput, type TaskResult } from './tasks.ts';

export type Analysis = { task: Task; given: TaskInput<Task>; budgetMs: number };

/** Runs one analysis in a thread. */
export default ({ task, given, budgetMs }: Analysis): TaskResult<Task> =>
  runTask(task, given, openBudget(budgetMs));
