package io.vicinal.spark.table;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.connector.catalog.procedures.BoundProcedure;
import org.apache.spark.sql.connector.catalog.procedures.ProcedureParameter;
import org.apache.spark.sql.connector.catalog.procedures.UnboundProcedure;
import org.apache.spark.sql.connector.read.Scan;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructType;

/**
 * Something that {@code CALL CATALOG.system.NAME(…)} does.
 *
 * @param name as CALL names it
 * @param description what it does, for DESCRIBE PROCEDURE
 * @param signature its parameters; those that may be left out come last
 * @param body does it, and returns what is shown, if anything
 */
record SystemProcedure(
    String name,
    String description,
    List<ProcedureParameter> signature,
    Function<Arguments, List<Scan>> body)
    implements UnboundProcedure, BoundProcedure {

  /** A parameter that takes a string. */
  static ProcedureParameter text(String name) {
    return ProcedureParameter.in(name, DataTypes.StringType).build();
  }

  /** A parameter that takes a string, and may be left out. */
  static ProcedureParameter optionalText(String name) {
    return ProcedureParameter.in(name, DataTypes.StringType)
        .defaultValue("CAST(NULL AS STRING)")
        .build();
  }

  /** As Spark's SimpleProcedure does, which is not there before 4.2. */
  @Override
  public BoundProcedure bind(StructType arguments) {
    return this;
  }

  @Override
  public ProcedureParameter[] parameters() {
    return signature.toArray(ProcedureParameter[]::new);
  }

  @Override
  public boolean isDeterministic() {
    return false;
  }

  @Override
  public Iterator<Scan> call(InternalRow input) {
    return body.apply(new Arguments(this, input)).iterator();
  }

  /** The values of a call, in the order of the procedure's parameters. */
  record Arguments(SystemProcedure procedure, InternalRow values) {
    /** The argument, unless it was left out or is null. */
    Optional<String> findText(ProcedureParameter parameter) {
      int index = procedure.signature().indexOf(parameter);
      return values.isNullAt(index) ? Optional.empty() : Optional.of(values.getString(index));
    }

    /**
     * The argument.
     *
     * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} if it is null
     */
    String text(ProcedureParameter parameter) {
      return findText(parameter)
          .orElseThrow(
              () ->
                  new VicinalException(
                      ErrorCode.INVALID_ARGUMENT,
                      ("argument '" + parameter.name() + "' of " + procedure.name())
                          + " is null; expected a string"));
    }
  }
}
