package io.vicinal.flink.source;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.ChangeType;
import io.vicinal.api.VectorRecord;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.flink.api.common.functions.MapFunction;
import org.apache.flink.api.common.state.ListState;
import org.apache.flink.api.common.state.ListStateDescriptor;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.runtime.state.FunctionInitializationContext;
import org.apache.flink.runtime.state.FunctionSnapshotContext;
import org.apache.flink.streaming.api.checkpoint.CheckpointedFunction;

/**
 * Keeps the rows of a stream in its state, and shows them to a test: what a consumer has that takes
 * part in checkpoints. For one subtask of one job at a time.
 */
final class RowLog implements MapFunction<String, String>, CheckpointedFunction {
  private static final long serialVersionUID = 1L;

  static final List<String> ROWS = new CopyOnWriteArrayList<>();
  static final AtomicInteger STARTS = new AtomicInteger();

  @SuppressWarnings("NullAway.Init") // by initializeState
  private transient ListState<String> state;

  /** A row, as in {@code INSERT a7 1}. */
  static String row(ChangeType type, VectorRecord record) {
    return type + " " + record.id() + " " + record.attributes().get("version");
  }

  /** The versions by id that the rows lead to; none may be repeated, missing or out of order. */
  static Map<String, String> replay() {
    Map<String, String> versions = new TreeMap<>();
    for (String row : ROWS) {
      String[] words = row.split(" ", 3);
      switch (ChangeType.valueOf(words[0])) {
        case INSERT, UPDATE_POSTIMAGE ->
            assertThat(versions.put(words[1], words[2])).as("before %s", row).isNull();
        case UPDATE_PREIMAGE, DELETE ->
            assertThat(versions.remove(words[1])).as("before %s", row).isEqualTo(words[2]);
      }
    }
    return versions;
  }

  @Override
  public String map(String row) {
    ROWS.add(row);
    return row;
  }

  @Override
  public void snapshotState(FunctionSnapshotContext context) throws Exception {
    state.update(List.copyOf(ROWS));
  }

  @Override
  public void initializeState(FunctionInitializationContext context) throws Exception {
    state =
        context
            .getOperatorStateStore()
            .getListState(new ListStateDescriptor<>("rows", Types.STRING));
    ROWS.clear();
    state.get().forEach(ROWS::add);
    STARTS.incrementAndGet();
  }
}
