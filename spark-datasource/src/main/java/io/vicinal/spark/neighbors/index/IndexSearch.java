package io.vicinal.spark.neighbors.index;

import io.vicinal.spark.neighbors.Cell;
import io.vicinal.spark.neighbors.JoinTask;
import io.vicinal.spark.neighbors.NeighborCursor;
import io.vicinal.spark.neighbors.NeighborSource;
import java.util.Objects;
import org.apache.spark.TaskContext;
import org.apache.spark.util.TaskCompletionListener;
import org.jspecify.annotations.Nullable;

/** Finds neighbours in the index of a collection, wherever that is. */
public final class IndexSearch implements NeighborSource {
  private static final long serialVersionUID = 1L;

  private final IndexLocation location;
  private final IndexSettings settings;

  /** A search at a location. */
  public IndexSearch(IndexLocation location, IndexSettings settings) {
    this.location = location;
    this.settings = settings;
  }

  @Override
  public int parts() {
    return location.parts();
  }

  @Override
  public boolean isIndeterminate() {
    return location.isIndeterminate();
  }

  @Override
  public NeighborCursor open(JoinTask task, Cell cell) {
    SearchChannel channel = location.open(cell);
    TaskCompletionListener closing = ended -> channel.close();
    TaskContext.get().addTaskCompletionListener(closing);
    return new IndexCursor(task, cell.queries(), channel, settings);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof IndexSearch that
        && location.equals(that.location)
        && settings.equals(that.settings);
  }

  @Override
  public int hashCode() {
    return Objects.hash(location, settings);
  }

  @Override
  public String toString() {
    return location + ", pre-filter: " + Objects.requireNonNullElse(settings.filter(), "none");
  }
}
