package io.vicinal.flink.search;

import java.util.List;
import org.apache.flink.table.types.DataType;
import org.apache.flink.table.types.inference.CallContext;
import org.apache.flink.table.types.logical.LogicalTypeFamily;

/** Says which arguments of a search function stand between its map and k. */
enum QueryShape {
  VECTOR,
  TEXT,
  TEXT_AND_VECTOR;

  /** That of a call that fits the signature. */
  static QueryShape of(CallContext call) {
    List<DataType> types = call.getArgumentDataTypes();
    if (!types.get(2).getLogicalType().is(LogicalTypeFamily.NUMERIC)) {
      return TEXT_AND_VECTOR;
    }
    return types.get(1).getLogicalType().is(LogicalTypeFamily.CHARACTER_STRING) ? TEXT : VECTOR;
  }

  /** The position of k among all arguments. The filter and its values follow it. */
  int topK() {
    return this == TEXT_AND_VECTOR ? 3 : 2;
  }
}
