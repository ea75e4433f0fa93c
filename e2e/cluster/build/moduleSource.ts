// Where the files of a tool's own module are, in its pinned version.
import { goEnvironment } from '../config.js';
import { runCommand } from '../shell/runCommand.js';
import { moduleFolder, type Tool } from './tools.js';

/** A folder in Go's module cache, into which it is downloaded if need be. Throws ClusterError. */
export async function moduleSource(tool: Tool): Promise<string> {
  const options = { cwd: moduleFolder(tool), environment: goEnvironment() };
  await runCommand('go', ['mod', 'download', tool.module], { ...options, timeoutMs: 300_000 });
  return (await runCommand('go', ['list', '-m', '-f', '{{.Dir}}', tool.module], options)).trim();
}
