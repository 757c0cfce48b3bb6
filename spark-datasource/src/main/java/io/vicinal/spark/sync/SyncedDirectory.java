package io.vicinal.spark.sync;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.internal.rules.TextProperties;
import io.vicinal.core.directory.DirectoryManifest;
import io.vicinal.spark.table.definition.TableProperties;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;

/**
 * A directory, as a sync has found it at its start. What a collection keeps in its properties
 * {@code sync.*} is in a field of the manifest, without that prefix. Release 0.2.0 would carry
 * properties over to rows that they do not describe, but drops that field.
 *
 * @param spec with those properties
 */
record SyncedDirectory(String name, CollectionSpec spec, long records) implements SyncTarget {
  private static final String PREFIX = "sync.";

  /** Set while the directory may lack invalid rows of its source. */
  private static final String HAS_SKIPPED = "sync.has-skipped";

  static SyncedDirectory of(String path, DirectoryManifest manifest) {
    Map<String, String> properties = foreignProperties(manifest.spec());
    manifest.sync().forEach((key, value) -> properties.put(PREFIX + key, value));
    return new SyncedDirectory(path, with(manifest.spec(), properties), manifest.rows());
  }

  /** The definition that a manifest is to have. */
  static CollectionSpec withoutState(CollectionSpec spec) {
    return with(spec, foreignProperties(spec));
  }

  private static Map<String, String> foreignProperties(CollectionSpec spec) {
    Map<String, String> properties = new HashMap<>(spec.schema().layout().properties());
    properties.keySet().removeIf(TableProperties::isOfSync);
    return properties;
  }

  private static CollectionSpec with(CollectionSpec spec, Map<String, String> properties) {
    CollectionSchema schema = spec.schema();
    return spec.withSchema(schema.withLayout(schema.layout().withProperties(properties)));
  }

  /** The manifest's field for a directory that equals a source. */
  static Map<String, String> stateOf(SourceRows source, CollectionSpec spec, boolean hasSkipped) {
    Map<String, String> properties =
        new HashMap<>(source.describedIn(withoutState(spec).schema(), "", 1).layout().properties());
    // The field commits with the rows, so it needs neither a writer nor a first commit.
    properties.remove(SyncState.FIRST_COMMIT);
    properties.put(SyncPosition.COMMIT_ID, Long.toString(source.table().commitId()));
    if (hasSkipped) {
      properties.put(HAS_SKIPPED, "true");
    }
    return properties.entrySet().stream()
        .filter(each -> TableProperties.isOfSync(each.getKey()))
        .collect(
            Collectors.toMap(
                each -> each.getKey().substring(PREFIX.length()), Map.Entry::getValue));
  }

  @Override
  public String kind() {
    return "directory";
  }

  @Override
  public CollectionSchema schema() {
    return spec.schema();
  }

  private Map<String, String> properties() {
    return schema().layout().properties();
  }

  @Override
  public SyncState state() {
    return SyncState.in(properties());
  }

  @Override
  public ColumnMapping mapping() {
    return ColumnMapping.in(properties());
  }

  @Override
  public SyncPosition position() {
    String id = properties().get(SyncPosition.COMMIT_ID);
    return id == null ? SyncPosition.NONE : new SyncPosition(1, 1, Long.parseLong(id), false);
  }

  boolean hasSkipped() {
    return properties().containsKey(HAS_SKIPPED);
  }

  /** All segments of a directory have the same columns, so each change of these is one too. */
  @Override
  public Optional<String> obstacle(SourceRows source, SyncOptions options, OptionalLong since) {
    return SyncTarget.super
        .obstacle(source, options, since)
        .or(() ->
            ColumnChanges.of(this, source).plan().changesNothing()
                    && schema().layout().order().equals(List.of(source.stored().fieldNames()))
                ? Optional.empty()
                : Optional.of("the source's columns have changed"))
        .or(() -> changeOfTextIndexes(source, options));
  }

  /** A directory cannot be altered, and the option {@code reload} would embed all rows again. */
  private Optional<String> changeOfTextIndexes(SourceRows source, SyncOptions options) {
    List<String> conflicts = source.wanted(spec.name(), options).conflicts(spec);
    return !conflicts.isEmpty() && conflicts.stream().allMatch(TextProperties::isSetting)
        ? Optional.of("the properties " + conflicts + " have changed")
        : Optional.empty();
  }
}
