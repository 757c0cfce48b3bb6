package io.vicinal.spark.verify;

import io.vicinal.spark.connection.CollectionNames;
import io.vicinal.spark.table.SystemProcedure;
import io.vicinal.spark.table.SystemProcedure.Arguments;
import io.vicinal.spark.table.SystemProcedure.Parameter;
import java.util.List;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/** Defines {@code CALL CATALOG.system.verify(…)}. */
public final class VerifyProcedure {
  private static final Parameter SOURCE = SystemProcedure.text("source");
  private static final Parameter COLLECTION = SystemProcedure.text("collection");
  private static final Parameter OPTIONS = SystemProcedure.optionalMap("options");

  private VerifyProcedure() {}

  /** The procedure of a catalog that has these collections and options. */
  public static SystemProcedure of(CollectionNames names, CaseInsensitiveStringMap defaults) {
    return new SystemProcedure(
        "verify",
        "compares a collection or a directory with a table or a query, and repairs it on request",
        List.of(SOURCE, COLLECTION, OPTIONS),
        Verification.RESULT,
        arguments -> List.of(run(arguments, names, defaults)));
  }

  private static Row run(
      Arguments arguments, CollectionNames names, CaseInsensitiveStringMap defaults) {
    VerifyOptions options = VerifyOptions.of(arguments.map(OPTIONS));
    String source = arguments.text(SOURCE);
    String name = arguments.text(COLLECTION);
    try (Target target =
        name.contains("/")
            ? DirectoryTarget.open(name, defaults)
            : CollectionTarget.open(
                names.connection(), names.resolve(names.unqualified(name)), options)) {
      return new Verification(
              Source.resolve(source, target.spec(), options.embedded(), options.model()),
              target,
              options)
          .run();
    }
  }
}
