package io.vicinal.core.rows;

import io.vicinal.core.Linearizability;
import org.jetbrains.lincheck.datastructures.Operation;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ReferenceCountIT {
  @Test
  // MappedStorageTest.searchesWhileSegmentsAreMergedAndTheCollectionIsClosed frees rows beside
  // their readers.
  @Tag("slow")
  void theLastOfItsUsersFreesAndNobodyComesAfter() {
    Linearizability.check(Counted.class, Users.class);
  }

  /** What is counted, in use by its creator. */
  public static class Counted {
    private final ReferenceCount count = new ReferenceCount(this::free);
    private volatile @Nullable Thread freedBy;

    private void free() {
      if (freedBy != null) {
        throw new AssertionError("freed twice");
      }
      freedBy = Thread.currentThread();
    }

    @Operation
    public boolean tryRetain() {
      return count.tryRetain();
    }

    /** Says whether it was this call that freed. */
    @Operation
    public boolean release() {
      count.release();
      return Thread.currentThread().equals(freedBy);
    }
  }

  /** The sequential specification. */
  public static class Users {
    private int users = 1;

    public boolean tryRetain() {
      if (users <= 0) {
        return false;
      }
      users++;
      return true;
    }

    public boolean release() {
      users--;
      if (users < 0) {
        throw new IllegalStateException("released more often than retained");
      }
      return users == 0;
    }
  }
}
