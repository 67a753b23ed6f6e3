// The notes below a heading: why nothing happens, and the node's other warnings.
import { useStore } from '../hooks/common'
import { sentence } from '../text/format'
import { currentStall, otherWarnings } from '../text/warnings'

/** It omits a stall that the heading already states. */
export function Warnings({ heading }: { heading: string }) {
  const store = useStore()
  const stall = currentStall(store)
  const causes = stall && sentence(stall.text) !== heading ? [stall.text] : []
  const notes = [...causes, ...otherWarnings(store)]
  return (
    <>
      {notes.map((note, i) => (
        <p class="warning" key={i}>
          <TextWithCommands text={note} />
        </p>
      ))}
    </>
  )
}

/** Renders a message of the program, in which commands stand between backticks. */
export function TextWithCommands({ text }: { text: string }) {
  return <>{text.split(/`(cairn [^`]*)`/).map((part, i) => (i % 2 ? <code key={i}>{part}</code> : part))}</>
}
