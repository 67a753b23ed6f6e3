import type { ComponentChildren } from 'preact'

interface Props {
  onSubmit: () => void
  role?: 'search'
  class?: string
  children: ComponentChildren // must include a button with type="submit"
}

/**
 * A form that also works in a sandboxed frame, where browsers fire no submit events. It reacts to clicks on its submit
 * button instead. Pressing Enter in a field also clicks that button.
 */
export function Form({ onSubmit, ...props }: Props) {
  const submit = (e: Event) => {
    e.preventDefault()
    if ((e.currentTarget as HTMLFormElement).reportValidity()) onSubmit()
  }
  return (
    <form {...props} onSubmit={submit} onClick={(e) => (e.target as Element).closest('[type=submit]') && submit(e)} />
  )
}
