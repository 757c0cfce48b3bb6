package io.vicinal.spark.sync;

import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Reads an earlier snapshot of an Iceberg table in Nessie. Nessie shows only the current snapshot,
 * but the files of earlier ones stay until its garbage collection. So a sync keeps the location of
 * its snapshot's manifest list, and the next sync reads the table with that list.
 */
final class NessieSnapshots {
  /** Nessie gives every table this property, through its own catalog and through REST. */
  private static final String COMMIT_PROPERTY = "nessie.commit.id";

  /** A path that needs no escape in JSON, and that cannot leave its folder. */
  private static final Pattern PLAIN_PATH = Pattern.compile("(/(?!\\.)[\\w.=+-]+){1,8}");

  private static final int LONGEST_PATH = 200;

  private final Reflected table;

  private NessieSnapshots(Reflected table) {
    this.table = table;
  }

  /** Those of an Iceberg table, if it is in Nessie. */
  static Optional<NessieSnapshots> of(Reflected table) {
    Map<?, ?> properties = (Map<?, ?>) table.call("properties").value();
    return properties.containsKey(COMMIT_PROPERTY)
        ? Optional.of(new NessieSnapshots(table))
        : Optional.empty();
  }

  /** The manifest list of a snapshot that the table shows, as a path below the table's folder. */
  Optional<String> manifestList(long snapshot) {
    return table
        .find("snapshot", snapshot)
        .flatMap(found -> found.find("manifestListLocation"))
        .map(Reflected::toString)
        .filter(location -> location.startsWith(folder()))
        .map(location -> location.substring(folder().length()))
        .filter(NessieSnapshots::isPlain);
  }

  private static boolean isPlain(String path) {
    return path.length() <= LONGEST_PATH && PLAIN_PATH.matcher(path).matches();
  }

  private String folder() {
    return table.call("location").toString().replaceFirst("/+$", "");
  }

  /**
   * A read-only copy of the table, in which a snapshot has the files of another manifest list.
   *
   * @param list comes from the target, so it is read only below the table's folder
   */
  Optional<Reflected> withManifestList(long snapshot, String list) {
    return manifestList(snapshot).filter(own -> isPlain(list)).map(own -> replacing(own, list));
  }

  private Reflected replacing(String own, String other) {
    Reflected operations = table.call("operations");
    Reflected parser = table.requireClass("org.apache.iceberg.TableMetadataParser");
    String json = parser.call("toJson", operations.call("current").value()).toString();
    Object metadata = parser.call("fromJson", json.replace(own + '"', other + '"')).value();
    Object fixed =
        table
            .requireClass("org.apache.iceberg.StaticTableOperations")
            .create(metadata, table.call("io").value(), table.call("locationProvider").value());
    return new Reflected(
        table
            .requireClass("org.apache.iceberg.BaseTable")
            .create(fixed, table.call("name").value()));
  }
}
