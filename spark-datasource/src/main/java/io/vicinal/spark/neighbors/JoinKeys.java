package io.vicinal.spark.neighbors;

import io.vicinal.spark.interop.Conjunctions;
import java.util.ArrayList;
import java.util.List;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.BinaryComparison;
import org.apache.spark.sql.catalyst.expressions.EqualNullSafe;
import org.apache.spark.sql.catalyst.expressions.EqualTo;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.If;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.DatetimeType;
import org.apache.spark.sql.types.IntegralType;
import scala.collection.immutable.Seq;

/**
 * The values that the condition of a join wants equal on both sides. A scan compares the vectors of
 * those pairs only whose keys are equal, byte by byte.
 *
 * @param queries over the query side; none if the condition has no such part
 * @param targets over the target side, in the same order
 */
public record JoinKeys(List<Expression> queries, List<Expression> targets) {
  /** The keys of a condition. */
  public static JoinKeys of(Expression condition, Seq<Attribute> queryColumns) {
    QuerySide side = new QuerySide(queryColumns);
    List<Expression> queries = new ArrayList<>();
    List<Expression> targets = new ArrayList<>();
    List<Expression> guards = new ArrayList<>();
    for (Expression part : Conjunctions.split(condition)) {
      if (side.gives(part)) {
        guards.add(part);
      } else if ((part instanceof EqualTo || part instanceof EqualNullSafe)
          && part instanceof BinaryComparison equal
          && isEqualAsBytes(equal.left().dataType())) {
        boolean reversed = side.gives(equal.right());
        Expression query = reversed ? equal.right() : equal.left();
        Expression target = reversed ? equal.left() : equal.right();
        if (side.gives(query) && !side.isUsedBy(target)) {
          queries.add(guarded(query, guards));
          targets.add(target);
        }
      }
    }
    return new JoinKeys(queries, targets);
  }

  /**
   * A key is computed before the condition, and may fail for a query that the condition rejects.
   */
  private static Expression guarded(Expression key, List<Expression> guards) {
    return guards.isEmpty() || key instanceof Attribute
        ? key
        : new If(Conjunctions.join(guards), key, new Literal(null, key.dataType()));
  }

  /** Whether the condition has no equality across the sides. */
  public boolean isEmpty() {
    return queries.isEmpty();
  }

  /** Not so floats, of which zero has two forms, and strings with a collation. */
  private static boolean isEqualAsBytes(DataType type) {
    return type instanceof IntegralType
        || type instanceof DatetimeType
        || List.of(DataTypes.StringType, DataTypes.BinaryType, DataTypes.BooleanType)
            .contains(type);
  }
}
