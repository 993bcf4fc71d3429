import { defineNotice } from '../../shared/notice.ts';

export const timeLimitReachedNotice = defineNotice({
  code: 'entry.time_limit_reached',
  harmlessBecause: 'Committed work is kept, and the next pass continues from it.',
  message: () => 'Stopped at --max-minutes. The next pass continues.',
});

export const streamsNotReadNotice = defineNotice({
  code: 'entry.streams_not_read',
  harmlessBecause: 'No offset moves, so a permanent worker reads the same messages.',
  message: () => 'Streams (LASTRO_STREAMS) were not read: they need a permanent worker.',
});

export const embeddedDatabaseNotice = defineNotice({
  code: 'entry.embedded_database',
  harmlessBecause: 'It names the installation that the settings chose.',
  message: ({ home }: { home: string }) => `Used the embedded database in ${home}.`,
});
