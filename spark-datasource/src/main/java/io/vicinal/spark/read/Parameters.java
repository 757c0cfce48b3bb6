package io.vicinal.spark.read;

import java.util.function.Function;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.jspecify.annotations.Nullable;

/** The parts of a condition that have one value for all records, such as those of a query. */
public interface Parameters {
  /** Those of a scan, which has only its literals. */
  Parameters LITERALS =
      new Parameters() {
        @Override
        public boolean gives(Expression expression) {
          return expression instanceof Literal;
        }

        @Override
        public boolean isUsedBy(Expression expression) {
          return false;
        }

        @Override
        public Function<InternalRow, @Nullable Object> value(Expression given) {
          return row -> ((Literal) given).value();
        }
      };

  /** Whether an expression has its value without a record. */
  boolean gives(Expression expression);

  /** Whether the value of an expression depends on the row of parameters. */
  boolean isUsedBy(Expression expression);

  /** Computes an expression that they {@link #gives give}. A value is valid until the next. */
  Function<InternalRow, @Nullable Object> value(Expression given);
}
