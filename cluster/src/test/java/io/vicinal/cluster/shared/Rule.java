package io.vicinal.cluster.shared;

/** The rules of decision 0136. A simulation can leave one out, to show what the rule prevents. */
enum Rule {
  /** Only a replica that has adopted every live segment builds one. */
  BUILDER_HAS_ADOPTED,
  /** Another replica compares a segment with its own rows before the segment is published. */
  SECOND_REPLICA_VERIFIES,
  /** A job that an election has closed publishes nothing. */
  JOB_IS_OPEN,
  /** No row is published twice. */
  INPUTS_ARE_CURRENT,
  /** A version is refused if one of its segments may have been deleted. */
  VERSION_IS_REFERENCED,
  /** The rows of a bulk load count as written at its commit, although their file says 0. */
  BULK_ROWS_HAVE_A_POSITION,
  /** A replica reports only the adoptions that its checkpoint has. */
  ADOPTION_IS_DURABLE,
  /** Segments are released after a majority has stopped using them. */
  MAJORITY_RELEASES,
  /** A replica offers its state only after it has caught up and adopted. */
  COPIES_ARE_CURRENT,
  /** A snapshot also pins the retired segments that are not released. */
  SNAPSHOT_PINS_RETIRED,
  /** A version keeps its pins until the store has the pointer of a later one. */
  POINTER_BEFORE_UNPIN,
  /** A sweep leaves alone the jobs that began after its replica's last applied entry. */
  SWEEP_SPARES_LATER_JOBS,
  /** A sweep reads the owner after it has chosen its garbage. */
  OWNER_IS_READ_LAST
}
