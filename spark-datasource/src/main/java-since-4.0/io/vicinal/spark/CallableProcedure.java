package io.vicinal.spark;

import io.vicinal.spark.read.LocalRows;
import io.vicinal.spark.table.SystemProcedure;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.connector.catalog.procedures.BoundProcedure;
import org.apache.spark.sql.connector.catalog.procedures.ProcedureParameter;
import org.apache.spark.sql.connector.catalog.procedures.UnboundProcedure;
import org.apache.spark.sql.connector.read.Scan;
import org.apache.spark.sql.types.StructType;

/** A procedure as the statement CALL takes it. */
record CallableProcedure(SystemProcedure procedure) implements UnboundProcedure, BoundProcedure {
  @Override
  public String name() {
    return procedure.name();
  }

  @Override
  public String description() {
    return procedure.description();
  }

  @Override
  public BoundProcedure bind(StructType arguments) {
    return this;
  }

  @Override
  public ProcedureParameter[] parameters() {
    return procedure.signature().stream()
        .map(CallableProcedure::declared)
        .toArray(ProcedureParameter[]::new);
  }

  private static ProcedureParameter declared(SystemProcedure.Parameter parameter) {
    ProcedureParameter.Builder declared = ProcedureParameter.in(parameter.name(), parameter.type());
    String none = "CAST(NULL AS " + parameter.type().sql() + ")";
    return (parameter.isOptional() ? declared.defaultValue(none) : declared).build();
  }

  @Override
  public boolean isDeterministic() {
    return false;
  }

  @Override
  public Iterator<Scan> call(InternalRow input) {
    List<Row> rows =
        procedure.call(
            IntStream.range(0, input.numFields())
                .mapToObj(i ->
                    Optional.ofNullable(
                        input.isNullAt(i)
                            ? null
                            : input.get(i, procedure.signature().get(i).type())))
                .toList());
    return procedure.result().isEmpty()
        ? Collections.emptyIterator()
        : List.<Scan>of(LocalRows.of(procedure.result(), rows)).iterator();
  }
}
