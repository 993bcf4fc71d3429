import { describe, expect, it } from 'vitest';
import { resolveTable } from './table-names.ts';

const names = ['ordens.ordens_arquivadas', 'kconnect.events', 'other.events', 'a.b.Ordens', 'a.b.ordens'];
const resolve = (namespace: string, table: string): string => resolveTable(names, { namespace, table });

describe('resolveTable', () => {
  it('resolves a table by namespace and name, ignoring case if the match is unambiguous', () => {
    expect(resolve('kconnect', 'events')).toBe('kconnect.events');
    expect(resolve('KConnect', 'EVENTS')).toBe('kconnect.events');
    expect(resolve('a.b', 'Ordens')).toBe('a.b.Ordens');
    expect(() => resolve('a.b', 'ORDENS')).toThrow('is ambiguous: use one of a.b.Ordens, a.b.ordens');
  });

  it('resolves a unique unqualified name, and lists the candidates of an ambiguous one', () => {
    expect(resolve('', 'ordens_arquivadas')).toBe('ordens.ordens_arquivadas');
    expect(resolve('', 'Ordens_Arquivadas')).toBe('ordens.ordens_arquivadas');
    expect(resolve('', 'ordens')).toBe('a.b.ordens');
    expect(() => resolve('', 'events')).toThrow('ambiguous: use one of kconnect.events, other.events');
  });

  it.each([
    ['', 'nothing', '`lastro tables` lists the tables'],
    ['', '/etc/passwd', 'table /etc/passwd not found'],
    ['', 'https://example.com/x.parquet', 'not found'],
    ['main', 'sqlite_master', 'not found'],
    ['x', 'events', 'did you mean kconnect.events, other.events?'],
  ])(
    'reports a name that matches no lake table as not found, suggesting similar tables if any (namespace %s, table %s)',
    (namespace, table, message) => {
      expect(() => resolve(namespace, table)).toThrow(message);
    },
  );
});
