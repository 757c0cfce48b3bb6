package io.vicinal.core.engine.memory;

import io.vicinal.api.IndexType;
import io.vicinal.api.VectorField;
import io.vicinal.api.internal.schema.SchemaMapping;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.core.engine.KnownSchemas;
import io.vicinal.core.engine.view.SegmentView;
import io.vicinal.core.index.VectorIndexFormat;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.memory.MemoryPart;
import io.vicinal.core.segment.IndexFormats;
import io.vicinal.core.segment.SealedSegment;
import io.vicinal.core.text.TextIndexes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the indexes that a shard writes from now on. Thread safe.
 *
 * <p>Under {@code auto}, a large shard changes to IVF when the graphs and vectors of the whole
 * process no longer fit the heap. It stays so while it is large, since it then frees the very
 * memory whose lack it was chosen for.
 */
public final class IndexChoice {
  private static final Logger logger = LoggerFactory.getLogger(IndexChoice.class);

  /**
   * A smaller shard keeps its graphs: they take little memory, and lists would save little. A shard
   * that has lists keeps them down to half as many rows.
   */
  static final int LEAST_ROWS = 50_000;

  private final MemoryBudget budget;
  private final BooleanSupplier isAllowed;
  private final KnownSchemas schemas;
  private final String location;

  /** The fields whose change to inverted files has been logged. */
  private final Set<String> announced = ConcurrentHashMap.newKeySet();

  /**
   * Creates the choice of the shard at a location.
   *
   * @param budget of the process
   * @param isAllowed whether every node that may get the shard's segments can read IVF and text
   *     indexes
   * @param schemas of the collection; the current one says what a field asks for
   */
  public IndexChoice(
      MemoryBudget budget, BooleanSupplier isAllowed, KnownSchemas schemas, String location) {
    this.budget = budget;
    this.isAllowed = isAllowed;
    this.schemas = schemas;
    this.location = location;
  }

  /** The budget of the process. */
  public MemoryBudget budget() {
    return budget;
  }

  /**
   * The format of each dense field of a version, by its name, in a shard of these segments. Every
   * writer of a segment asks here, so this logs when {@code auto} first leaves graphs.
   */
  public Map<String, VectorIndexFormat> formats(SchemaVersion version, List<SegmentView> segments) {
    Map<String, VectorIndexFormat> formats = new HashMap<>();
    for (VectorField field : version.schema().vectorFields()) {
      IndexType type = type(version, field, segments);
      boolean isAuto = current(version, field).index() == IndexType.AUTO;
      if (isAuto && type == IndexType.IVF && !hasLists(version, field, segments)) {
        announceLists(field.name());
      }
      formats.put(field.name(), IndexFormats.of(type));
    }
    return formats;
  }

  private void announceLists(String field) {
    if (announced.add(field)) {
      logger.warn(
          "The field '{}' of {} changes from graphs to inverted files, because the node's graphs"
              + " and vectors have outgrown its heap. To keep graphs, set the field's index to hnsw"
              + " and give the node more heap",
          field,
          location);
    }
  }

  /** The text indexes that the current schema declares, by the names in a version. */
  public List<TextIndexes.Key> texts(SchemaVersion version) {
    SchemaVersion latest = schemas.history().current();
    List<TextIndexes.Key> declared = TextIndexes.Key.of(latest.schema());
    if (declared.isEmpty() || !isAllowed.getAsBoolean()) {
      return List.of();
    }
    SchemaMapping names = new SchemaMapping(version, latest);
    return declared.stream()
        .flatMap(key -> names.sourceName(List.of(key.column())).map(key::named).stream())
        .toList();
  }

  /**
   * The sealed segments that lack an index, or have another index than a vector field is to have.
   * Under {@code auto}, nothing is rewritten only to get a graph.
   */
  public List<SegmentView> outdated(SchemaVersion version, List<SegmentView> segments) {
    List<SegmentView> outdated = new ArrayList<>();
    segments.stream().filter(this::lacksIndex).forEach(outdated::add);
    for (VectorField field : version.schema().vectorFields()) {
      IndexType type = type(version, field, segments);
      for (SegmentView segment : type == IndexType.AUTO ? List.<SegmentView>of() : segments) {
        boolean differs =
            stored(segment, version, field)
                .filter(format -> !format.equals(IndexFormats.of(type)))
                .isPresent();
        if (differs
            && segment.liveRows() > 0
            && outdated.stream().noneMatch(each -> each.isOf(segment.segment()))) {
          outdated.add(segment);
        }
      }
    }
    return outdated;
  }

  private boolean lacksIndex(SegmentView view) {
    return view.segment() instanceof SealedSegment sealed
        && view.liveRows() > 0
        && (sealed.unindexedComponents() > 0
            || !texts(sealed.schema()).stream().allMatch(sealed.textIndexes()::stores));
  }

  /** {@code AUTO} where graphs are fine, and nobody has asked for them. */
  private IndexType type(SchemaVersion version, VectorField field, List<SegmentView> segments) {
    VectorField current = current(version, field);
    long rows = segments.stream().mapToLong(SegmentView::liveRows).sum();
    if (current.index() != IndexType.AUTO || !current.allowsIvf() || rows < LEAST_ROWS / 2) {
      return current.index();
    }
    boolean isTooLarge =
        rows >= LEAST_ROWS && budget.demand().wanted() > budget.limit(MemoryPart.SEALED);
    return hasLists(version, field, segments) || (isTooLarge && isAllowed.getAsBoolean())
        ? IndexType.IVF
        : IndexType.AUTO;
  }

  private static boolean hasLists(
      SchemaVersion version, VectorField field, List<SegmentView> segments) {
    return segments.stream()
        .flatMap(segment -> stored(segment, version, field).stream())
        .anyMatch(VectorIndexFormat::staysOnDisk);
  }

  private VectorField current(SchemaVersion version, VectorField field) {
    SchemaVersion latest = schemas.history().current();
    return latest.ref().equals(version.ref())
        ? latest.schema().vectorField(field.name())
        : new SchemaMapping(latest, version)
            .sourceColumn(field.name())
            .map(VectorField.class::cast)
            .orElse(field);
  }

  private static Optional<VectorIndexFormat> stored(
      SegmentView segment, SchemaVersion version, VectorField field) {
    return segment.segment() instanceof SealedSegment sealed
        ? sealed.format(version, field.name())
        : Optional.empty();
  }
}
