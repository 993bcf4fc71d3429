import { join, relative } from 'node:path';
import type { Node, SourceFile } from 'typescript/ast';
import { API, type Checker } from 'typescript/sync';

/** The type checker's view of a checkout. */
export type Program = {
  readonly checker: Checker;
  /** The non-test TypeScript files in `src/` and `sandbox/`, relative to the checkout's root. */
  readonly paths: readonly string[];
  file(path: string): SourceFile | undefined;
};

/** Loads a checkout into the type checker for the duration of `work`. Types are computed only on demand. */
export const withProgram = <Result>(root: string, work: (program: Program) => Result): Result => {
  const api = new API({ cwd: root });
  try {
    const config = join(root, 'tsconfig.json');
    const project = api.createSnapshot({ openProjects: [config] }).getConfiguredProject(config);
    if (!project) throw new Error(`the type checker could not open ${config}`);
    return work({
      checker: project.checker,
      paths: project.parsedCommandLine.fileNames
        .map((file) => relative(root, file))
        .filter((path) => /^(src|sandbox)\/.*(?<!\.test)\.ts$/.test(path))
        .sort(),
      file: (path) => project.program.getSourceFile(join(root, path)),
    });
  } finally {
    api.close();
  }
};

/** A node and all nodes below it, in source order. */
export const descendants = (node: Node, found: Node[] = []): Node[] => {
  found.push(node);
  node.forEachChild((child) => void descendants(child, found));
  return found;
};
