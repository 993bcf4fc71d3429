import { execFileSync, spawnSync } from 'node:child_process';
import { globSync } from 'node:fs';
import { join } from 'node:path';
import { installedPeer } from '../runner/peer-cache.ts';

const env = {
  ...process.env,
  POWERSHELL_TELEMETRY_OPTOUT: '1',
  POWERSHELL_UPDATECHECK: 'Off',
  DOTNET_SYSTEM_GLOBALIZATION_INVARIANT: '1',
};

export const tsqlParserMissing = (): string | undefined =>
  spawnSync('pwsh', ['-Version'], { env }).status === 0 ? undefined : 'PowerShell (pwsh) is not installed';

/** Returns the syntax errors that ScriptDom, Microsoft's parser, finds. It comes with Microsoft's mssql-cli. */
export const tsqlSyntaxErrors = async (texts: readonly string[]): Promise<string[]> => {
  const folder = await installedPeer('mssql-cli-1.0.0', async (cwd) => {
    execFileSync('python3', ['-m', 'pip', 'download', '-q', '--no-deps', 'mssql-cli==1.0.0'], { cwd });
    execFileSync('python3', ['-m', 'zipfile', '-e', ...globSync('*.whl', { cwd }), '.'], { cwd });
  });

  const library = join(
    folder,
    'mssqlcli/mssqltoolsservice/bin/Microsoft.SqlServer.TransactSql.ScriptDom.dll',
  );
  const script = join(import.meta.dirname, 'parse-tsql.ps1');
  const options = { env, input: JSON.stringify([...new Set(texts)]), encoding: 'utf8' } as const;
  return execFileSync('pwsh', ['-NoProfile', '-File', script, library], options).split('\n').filter(Boolean);
};
