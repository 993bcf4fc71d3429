import type { ComponentProps } from 'react';

/** A form submitted by script. Browser validation is off, because the API validates the fields. */
export const Form = ({
  send,
  ...form
}: { send: () => unknown } & Omit<ComponentProps<'form'>, 'onSubmit' | 'noValidate'>) => (
  <form
    {...form}
    noValidate
    onSubmit={(event) => {
      event.preventDefault();
      void send();
    }}
  />
);
