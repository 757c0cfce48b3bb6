package io.vicinal.testkit;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.VectorRecord;
import java.util.List;
import org.junit.jupiter.api.Test;

class ModelRunTest {
  @Test
  void listsTheFewOperationsThatLoseARecord() {
    ModelRun run = new ModelRun(ForgetfulDatabase::new, new Seed(7), 300);
    assertThatExceptionOfType(AssertionError.class)
        .isThrownBy(() -> run.run(3000))
        .withMessageContaining(Seed.PROPERTY)
        .withMessageMatching("(?s).* 2 of 300 operations .*\n(write|commit) .*\ncompact\n.*");
  }

  /** Loses its first record when it is compacted. */
  private static final class ForgetfulDatabase implements ModelSubject {
    private final ExactDatabase database = new ExactDatabase();

    @Override
    public VectorDatabase database() {
      return database;
    }

    @Override
    public VectorCollection create(String name, CollectionSchema schema) {
      return database.createCollection(CollectionSpec.of(name, schema));
    }

    @Override
    public void compact(String name) {
      VectorCollection collection = database.collection(name);
      DatabaseUnderTest.records(collection).values().stream()
          .map(VectorRecord::id)
          .findFirst()
          .ifPresent(id -> collection.delete(List.of(id)));
    }

    @Override
    public void close() {
      database.close();
    }
  }
}
