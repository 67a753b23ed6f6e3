/** Shows why an action failed. It is rendered even when empty, so that screen readers announce a new message. */
export const ErrorMessage = ({ text }: { text: string }) => (
  <p class="error" role="alert">
    {text}
  </p>
)
