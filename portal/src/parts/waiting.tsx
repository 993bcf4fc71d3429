import { Skeleton } from '@mantine/core';

const widths = [62, 48, 70, 54, 66, 58];

/** A table-shaped loading skeleton. It appears after 0.3 s, so that fast loads do not flicker. */
export const Waiting = ({ for: what, while: isLoading }: { for: string; while: boolean }) => (
  <div role="status" className={isLoading ? 'waiting' : 'hidden'}>
    {isLoading && (
      <>
        <span className="hidden">{what}</span>
        {widths.map((width) => (
          <div key={width}>
            <Skeleton h={10} w={`${width}%`} />
            <Skeleton h={10} w={64} />
            <Skeleton h={10} w={88} />
          </div>
        ))}
      </>
    )}
  </div>
);
