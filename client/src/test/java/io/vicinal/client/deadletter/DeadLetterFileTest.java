package io.vicinal.client.deadletter;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DeadLetterFileTest {
  private final VicinalException reason = new VicinalException(ErrorCode.INVALID_VECTOR, "NaN");

  private final Disk disk = new Disk();
  private final DeadLetterFile<ByteArrayOutputStream> letters = new DeadLetterFile<>(disk);

  @Test
  void eachFinishLeavesADurableFileOfTheLettersSinceTheLast() {
    assertThat(letters.finish()).isEmpty();
    letters.addElement(Map.of("id", 7), reason);
    letters.addElement(null, reason);
    String first = letters.finish().orElseThrow();
    letters.addRow("docs", null, "v", "{\"id\":null}", reason);

    assertThat(letters.finish().orElseThrow()).isNotEqualTo(first);
    assertThat(String.join("---\n", disk.durable).replace('"', '\''))
        .isEqualTo(
            """
            {'code':'INVALID_VECTOR','error':'NaN','record':{'id':7}}
            {'code':'INVALID_VECTOR','error':'NaN','record':null}
            ---
            {'collection':'docs','key':null,'column':'v','code':'INVALID_VECTOR',\
            'reason':'NaN','row':'{\\'id\\':null}'}
            """);
  }

  @Test
  void aLetterReachesItsFileBeforeThatIsFinished() {
    letters.addElement(7, reason);

    assertThat(disk.created).singleElement().asString().endsWith("\"record\":7}\n");
  }

  @Test
  void aFailureNamesTheFolder() {
    letters.addElement(7, reason);
    disk.full = true;

    assertThatThrownBy(letters::finish).hasMessageContainingAll("'letters'", "no space");
  }

  private static final class Disk implements DeadLetterFile.Folder<ByteArrayOutputStream> {
    final List<ByteArrayOutputStream> created = new ArrayList<>();
    final List<String> durable = new ArrayList<>();
    boolean full;

    @Override
    public String path() {
      return "letters";
    }

    @Override
    public ByteArrayOutputStream create(String name) {
      ByteArrayOutputStream file = new ByteArrayOutputStream();
      created.add(file);
      return file;
    }

    @Override
    public void sync(ByteArrayOutputStream file) throws IOException {
      if (full) {
        throw new IOException("no space");
      }
      durable.add(file.toString(UTF_8));
    }
  }
}
