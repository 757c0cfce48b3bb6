package io.vicinal.spark.write;

/** The columns that a write adds to its table. For the driver's thread. */
public interface Evolution {
  /** Of a write that adds none. */
  Evolution NONE =
      new Evolution() {
        @Override
        public void apply() {}

        @Override
        public void revert() {}
      };

  /** Adds the columns. */
  void apply();

  /** Takes them back after the write has failed, or logs why they stay. */
  void revert();
}
