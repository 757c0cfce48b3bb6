package io.vicinal.flink.trial;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.DenseVector;
import io.vicinal.api.RecordId;
import io.vicinal.api.VectorRecord;
import io.vicinal.flink.trial.Library.Version;
import io.vicinal.testkit.MockEndpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Shows that the reader of {@link DocumentTrial} finds what it looks for. */
final class LibraryTest {
  private final Library library = new Library(new SplittableRandom(1), false);

  @Test
  void refusesMixedPartialOlderAndLostDocuments() {
    List<VectorRecord> older = nextVersion();
    List<VectorRecord> newer = nextVersion();
    List<VectorRecord> mixed = new ArrayList<>(newer);
    mixed.add(older.get(1));
    library.check(older);

    assertThatThrownBy(() -> library.check(mixed)).hasMessageContaining("to match");
    assertThatThrownBy(() -> library.check(newer.subList(0, 1))).hasMessageContaining("equal to");
    library.check(newer);
    assertThat(library.newestSeen()).isEqualTo(library.revision());
    assertThatThrownBy(() -> library.check(older)).hasMessageContaining("lost or older");
    assertThatThrownBy(() -> library.check(List.of())).hasMessageContaining("lost or older");
  }

  /** The chunks, one for each paragraph, of the next version of one document that has several. */
  private List<VectorRecord> nextVersion() {
    Version version =
        Stream.generate(library::edit)
            .filter(it -> it.doc().equals("doc-0") && requireNonNull(it.body()).contains("\n"))
            .findFirst()
            .orElseThrow();
    List<VectorRecord> chunks = new ArrayList<>();
    for (String text : requireNonNull(version.body()).split("\n\n", -1)) {
      int number = chunks.size();
      Map<String, Object> columns =
          Map.of("doc", "doc-0", "chunk", number, "revision", version.revision(), "body", text);
      DenseVector vector = DenseVector.of(MockEndpoint.vector(text));
      chunks.add(VectorRecord.of(RecordId.of(number), "v", vector).withAttributes(columns));
    }
    return chunks;
  }
}
