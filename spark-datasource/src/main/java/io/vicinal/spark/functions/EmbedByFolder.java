package io.vicinal.spark.functions;

import io.vicinal.spark.columns.SparkTypes;
import org.apache.spark.sql.catalyst.expressions.UnsafeArrayData;
import org.apache.spark.sql.catalyst.util.ArrayData;
import org.apache.spark.sql.connector.catalog.functions.BoundFunction;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.unsafe.types.UTF8String;
import org.jspecify.annotations.Nullable;

/** {@code embed(text, folder)}: as {@link Embed}, by a {@link FolderModel}; null for a null. */
public record EmbedByFolder() implements SystemFunction<ArrayData> {
  /** Generated code calls it. */
  public static @Nullable ArrayData invoke(@Nullable UTF8String text, @Nullable UTF8String folder) {
    if (text == null || folder == null) {
      return null;
    }
    return UnsafeArrayData.fromPrimitiveArray(
        new FolderModel(folder.toString()).embed(text.toString()));
  }

  /** Refuses a query at once if nothing can read a folder. */
  @Override
  public BoundFunction bind(StructType arguments) {
    FolderModel.loader();
    return this;
  }

  @Override
  public String name() {
    return "embed";
  }

  @Override
  public String description() {
    return "the vector of a text, by the model of a folder";
  }

  @Override
  public DataType[] inputTypes() {
    return new DataType[] {DataTypes.StringType, DataTypes.StringType};
  }

  @Override
  public DataType resultType() {
    return SparkTypes.VECTOR;
  }
}
