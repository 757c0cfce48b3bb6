package io.vicinal.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.VectorDatabase;
import io.vicinal.core.encryption.TestKeys;
import io.vicinal.core.log.LogOptions;
import io.vicinal.testkit.VectorDatabaseContract;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/** The contract of a database, in the ways that an embedded one can be used. */
class EmbeddedDatabaseContractTest {
  /** Segments are sealed after a few rows, so that merges are under way all the time. */
  static final DatabaseOptions TINY =
      DatabaseOptions.DEFAULT
          .withGrowingLimits(5, 1L << 20)
          .withLog(LogOptions.DEFAULT.withFileBytes(4096));

  @Nested
  class AsItComes extends VectorDatabaseContract {
    @Override
    protected VectorDatabase open(Path directory) {
      return EmbeddedDatabase.open(directory, DatabaseOptions.DEFAULT);
    }
  }

  /** With no room for decrypted rows; {@link EncryptedDatabaseTest} has room for them. */
  @Nested
  // AsItComes has the contract, and StoredAttributesTest reads encrypted rows with
  // as little room.
  @Tag("slow")
  class Encrypted extends VectorDatabaseContract {
    private final DatabaseOptions options = ScarceMemory.forDecryptedRows(TINY);

    @Override
    protected VectorDatabase open(Path directory) {
      return EmbeddedDatabase.open(directory, options.withEncryption(TestKeys.under(1)));
    }

    @AfterEach
    void keptNoRowsInMemory() {
      assertThat(options.storage().budget().blockCache().decryptedRows().room()).isZero();
    }
  }
}
