import { type ComponentProps, useContext } from 'react';
import type { ApiProblem } from '../api/problem.ts';
import { Violations } from './field.tsx';
import { FormErrors } from './form-errors.tsx';

type Props = {
  send: () => unknown;
  /** Why the last submission failed. The form shows it first, and marks the fields that it names. */
  problem?: ApiProblem | undefined;
} & Omit<ComponentProps<'form'>, 'onSubmit' | 'noValidate'>;

/**
 * A form submitted by script. The API validates the fields, so browser validation is off. Submission is
 * blocked only by a field whose text cannot be parsed, such as an impossible date, and that field gets the
 * focus.
 */
export const Form = ({ send, problem, children, ...form }: Props) => {
  const inherited = useContext(Violations);

  return (
    <form
      {...form}
      noValidate
      onSubmit={(event) => {
        event.preventDefault();
        // Otherwise React would bubble a dialog's submit event up to the form that opened the dialog.
        event.stopPropagation();
        const unread = [...event.currentTarget.querySelectorAll('input')].find(
          (input) => input.validity.customError && !input.checkValidity(),
        );
        if (unread) unread.focus();
        else void send();
      }}
    >
      <Violations value={problem?.violations ?? inherited}>
        <FormErrors problem={problem} />
        {children}
      </Violations>
    </form>
  );
};
