package io.vicinal.spark.interop;

import java.util.List;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.connector.expressions.filter.Predicate;
import org.apache.spark.sql.internal.connector.SupportsPushDownCatalystFilters;
import scala.collection.Seq;

/** A builder of scans that gets filters as Catalyst has them, in a sequence of Scala 2.12. */
public interface FilterPushdown extends SupportsPushDownCatalystFilters {
  /** Takes the conjuncts that the scan evaluates, and returns the others. */
  List<Expression> push(List<Expression> conjuncts);

  @Override
  default Seq<Expression> pushFilters(Seq<Expression> filters) {
    return Seqs.of(push(Seqs.toList(filters)));
  }

  /** Spark only logs them. The description of the scan has its filter. */
  @Override
  default Predicate[] pushedFilters() {
    return new Predicate[0];
  }
}
