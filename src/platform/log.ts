import { type DestinationStream, type Logger, pino } from 'pino';
import { firstError } from '../shared/errors.ts';
import { maskJsonText } from '../shared/mask.ts';

export type Log = Logger;

/**
 * Opens a logger that writes JSON to standard error. Personal data is masked in the text of each whole line:
 * a CPF, e-mail address or phone number can reach a log in many ways (a partner's error message, a database
 * error's detail), and a list of fields to redact would miss some.
 */
export const openLog = ({
  level,
  service,
  destination,
}: {
  level: string;
  service: string;
  destination?: DestinationStream;
}): Log => {
  const sink = destination ?? pino.destination({ dest: 2, sync: false });
  return pino(
    {
      level,
      base: { service, pid: process.pid },
      timestamp: pino.stdTimeFunctions.isoTime,
      formatters: { level: (label) => ({ level: label }) },
      serializers: { err: (error) => pino.stdSerializers.err(firstError(error) as Error) },
      redact: ['req.headers.authorization', '*.authorization', '*.token', '*.secret', '*.password'],
    },
    { write: (line: string) => sink.write(maskJsonText(line)) },
  );
};

/** A logger that writes nothing, for tests and for commands that print only their result. */
export const silentLog = (): Log => pino({ level: 'silent' });
