import { statfs } from 'node:fs/promises';
import { Gauge } from 'prom-client';
import type { Metrics } from './metrics.ts';

/** Registers gauges for the size and free space of the disk that contains a folder. */
export const watchDisk = (metrics: Metrics, folder: string): void => {
  const registers = [metrics];
  const size = new Gauge({
    name: 'lastro_disk_size_bytes',
    help: 'Size of the disk that contains LASTRO_HOME.',
    registers,
  });
  new Gauge({
    name: 'lastro_disk_free_bytes',
    help: 'Free space on the disk that contains LASTRO_HOME.',
    registers,
    async collect() {
      // The folder does not exist until something is first stored.
      const found = await statfs(folder).catch(() => undefined);
      if (!found) return;
      size.set(found.blocks * found.bsize);
      this.set(found.bavail * found.bsize);
    },
  });
};
