import type { FunctionComponent } from 'preact'
import { TraitorsClosing, TraitorsDial } from '../cases/betrayals'
import { SplitClosing, SplitDial } from '../cases/cuts'
import { DeepClosing } from '../cases/DeepClosing'
import { MineClosing } from '../cases/MineClosing'
import { ForgeClosing, ForgeDial, UndoClosing, UndoDial } from '../cases/races'
import { Deep } from './Deep'
import { Final, FinalClosing } from './Final'
import { Forge } from './Forge'
import { Generals, GeneralsClosing } from './Generals'
import { Mine } from './Mine'
import { Split } from './Split'
import { Traitors } from './Traitors'
import { Six, Undo } from './Undo'

interface Parts {
  story: FunctionComponent // from the bet to the result
  dial?: FunctionComponent
  closing?: FunctionComponent
}

/** The screens of each chapter, by the chapter's name. */
export const screens: { [name: string]: Parts } = {
  mine: { story: Mine, closing: MineClosing },
  forge: { story: Forge, dial: ForgeDial, closing: ForgeClosing },
  split: { story: Split, dial: SplitDial, closing: SplitClosing },
  generals: { story: Generals, closing: GeneralsClosing },
  undo: { story: Undo, dial: UndoDial, closing: UndoClosing },
  deep: { story: Deep, closing: DeepClosing },
  final: { story: Final, closing: FinalClosing },
  traitors: { story: Traitors, dial: TraitorsDial, closing: TraitorsClosing },
  six: { story: Six },
}
