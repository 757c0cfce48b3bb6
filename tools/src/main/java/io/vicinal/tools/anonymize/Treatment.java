package io.vicinal.tools.anonymize;

import io.vicinal.api.AttributeType;

/** What a rule does with the values that it names. */
sealed interface Treatment permits Treatment.Drop, Treatment.OfScalars, VectorNoise {
  /** Leaves them out. */
  record Drop() implements Treatment {}

  /** Replaces each scalar within them. */
  sealed interface OfScalars extends Treatment permits KeyedHash, Mask, Generalization {
    /**
     * The rewrite of a type that is not nested.
     *
     * @throws IllegalArgumentException saying what it is for, if not for that type
     */
    Rewrite of(AttributeType type);
  }
}
