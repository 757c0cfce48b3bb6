package io.vicinal.spark.join;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.MatchQuery;
import io.vicinal.api.Metric;
import io.vicinal.api.Selection;
import io.vicinal.api.VicinalException;
import io.vicinal.protocol.KeywordOptions;
import io.vicinal.protocol.search.FusionOptions;
import io.vicinal.protocol.search.HybridSearchRequest.FusionName;
import io.vicinal.protocol.search.RerankJson;
import io.vicinal.spark.columns.ColumnNames;
import io.vicinal.spark.columns.StoredTypes;
import io.vicinal.spark.functions.VectorType;
import io.vicinal.spark.interop.Aliases;
import io.vicinal.spark.interop.Conversions;
import io.vicinal.spark.interop.Functions;
import io.vicinal.spark.interop.Plans;
import io.vicinal.spark.interop.Seqs;
import io.vicinal.spark.neighbors.NearestSpec;
import io.vicinal.spark.table.definition.TableProperties;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.catalyst.analysis.UnresolvedAttribute;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.parser.ParseException;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.Metadata;
import org.apache.spark.sql.types.NullType;
import org.apache.spark.sql.types.NumericType;

/** Reads the arguments of a {@link SearchFunction} into a plan. */
final class SearchArguments {
  private static final int DEFAULT_RESULTS = 10;

  private final SparkSession session = SparkSession.active();
  private final SearchFunction function;
  private final NamedArguments arguments;

  SearchArguments(SearchFunction function, NamedArguments arguments) {
    this.function = function;
    this.arguments = arguments;
  }

  LogicalPlan plan() {
    // A view's own columns may be in the query, too.
    LogicalPlan table = Plans.renewed(session.table(arguments.requireText("table")));
    List<Expression> queries = new ArrayList<>();
    List<Attribute> searched = new ArrayList<>();
    NearestSpec spec = spec();
    if (function != SearchFunction.KEYWORD_SEARCH) {
      searched.add(vectorColumn(table));
      queries.add(queryVector());
      spec = spec.by(metric(table, searched.get(0)));
    }
    if (function != SearchFunction.VECTOR_SEARCH) {
      searched.add(textColumn(table));
      queries.add(queryText());
      spec = spec.matching(keywords());
    }
    Optional<String> model = arguments.text("rerank_model");
    if (model.isPresent()) {
      Attribute column = rerankedColumn(table, searched.get(searched.size() - 1));
      searched.add(column);
      queries.add(queryText());
      spec = spec.rerankedBy(rerank(model.get(), column, spec));
    } else {
      refuseSettingsOfReranking();
    }

    List<Attribute> output = new ArrayList<>();
    Seqs.toList(table.output())
        .forEach(column ->
            output.add(column.newInstance().withNullability(true).withQualifier(Seqs.of())));
    output.add(NearestJoin.distanceBeside(output).withMetadata(Metadata.empty()));
    return new VectorSearch(
        Seqs.of(queries),
        Seqs.of(output),
        new VectorSearch.Request(function, table, searched, filter(table), spec));
  }

  private Expression queryText() {
    Expression text = arguments.require("query_text");
    if (!StoredTypes.isText(text.dataType()) && !(text.dataType() instanceof NullType)) {
      throw arguments.invalid(
          "query_text", "has type " + text.dataType().sql() + "; expected a STRING");
    }
    return NamedArguments.cast(text, DataTypes.StringType);
  }

  /** A named column without an index is left to the planner, which says why it has none. */
  private Attribute textColumn(LogicalPlan table) {
    Optional<String> name = arguments.text("text_column");
    List<Attribute> columns = Seqs.toList(table.output());
    List<Attribute> indexed =
        columns.stream().filter(column -> StoredTables.hasTextIndex(table, column)).toList();
    List<Attribute> chosen =
        name.isEmpty()
            ? indexed
            : ColumnNames.find(table.schema(), name.get()).stream()
                .map(found -> columns.get(table.schema().fieldIndex(found.name())))
                .toList();
    if (chosen.size() != 1) {
      throw arguments.invalid(
          "text_column",
          name.map(text -> "is '" + text + "'").orElse("is missing")
              + "; expected one of the table's columns with a text index, "
              + indexed.stream().map(Attribute::name).toList()
              + ". A collection or an index directory gets one by the property or write option"
              + " 'text.COLUMN.analyzer'");
    }
    return chosen.get(0);
  }

  /** Unless the call names a column, the model reads the one that keywords are matched in. */
  private Attribute rerankedColumn(LogicalPlan table, Attribute matched) {
    if (function != SearchFunction.VECTOR_SEARCH && !arguments.has("rerank_column")) {
      return matched;
    }
    String name = arguments.requireText("rerank_column");
    List<Attribute> texts =
        Seqs.toList(table.output()).stream()
            .filter(column -> StoredTypes.isText(column.dataType()))
            .toList();
    return ColumnNames.find(table.schema(), name)
        .flatMap(found -> texts.stream().filter(each -> each.name().equals(found.name())).findAny())
        .orElseThrow(() ->
            arguments.invalid(
                "rerank_column",
                "is '%s'; expected one of the table's string columns, %s"
                    .formatted(name, texts.stream().map(Attribute::name).toList())));
  }

  private RerankJson rerank(String model, Attribute column, NearestSpec spec) {
    if (spec.isHybrid() && spec.hasMaxDistance()) {
      throw arguments.invalid(
          "max_distance",
          "is given with 'rerank_model'; expected 'rerank_min_score', 'text_max_distance' or"
              + " 'vector_max_distance'");
    }
    RerankJson stage =
        new RerankJson(
            model,
            column.name(),
            null,
            arguments.integer("rerank_candidates").orElse(null),
            arguments.number("rerank_min_score").map(Double::floatValue).orElse(null));
    Selection unused = Selection.nearest(spec.k()).rerankedBy(stage.toRerank());
    return stage;
  }

  private void refuseSettingsOfReranking() {
    for (String name :
        List.of("rerank_column", "rerank_candidates", "rerank_min_score", "query_text")) {
      boolean isMatched = name.equals("query_text") && function != SearchFunction.VECTOR_SEARCH;
      if (arguments.has(name) && !isMatched) {
        throw arguments.invalid(name, "is given without 'rerank_model'; expected both or neither");
      }
    }
  }

  private KeywordOptions keywords() {
    return new KeywordOptions(
        null,
        arguments.choice("operator", MatchQuery.Operator.values()).orElse(null),
        arguments.flag("prefix").orElse(false),
        arguments.flag("fuzzy").orElse(false),
        function == SearchFunction.HYBRID_SEARCH ? fusion() : null);
  }

  private FusionOptions fusion() {
    FusionName fusion = arguments.choice("fusion", FusionName.values()).orElse(null);
    Integer constant = arguments.integer("rrf_constant").orElse(null);
    if (constant != null && fusion == FusionName.WEIGHTED) {
      throw arguments.invalid(
          "rrf_constant", "is given with the fusion 'weighted'; expected 'rrf'");
    }
    return new FusionOptions(
        fusion,
        constant,
        arguments.number("text_weight").orElse(null),
        arguments.number("vector_weight").orElse(null),
        arguments.integer("candidates").orElse(null),
        arguments.number("text_max_distance").map(Double::floatValue).orElse(null),
        arguments.number("vector_max_distance").map(Double::floatValue).orElse(null));
  }

  private Expression queryVector() {
    Expression query = arguments.require("query_vector");
    if (VectorType.of(query.dataType()).isPresent()) {
      return query;
    }
    if (!(query.dataType() instanceof ArrayType array
        && array.elementType() instanceof NumericType)) {
      throw arguments.invalid(
          "query_vector",
          "has type "
              + query.dataType().sql()
              + "; expected an array of numbers, or MLlib's vector");
    }
    return NamedArguments.cast(query, DataTypes.createArrayType(DataTypes.FloatType));
  }

  private Attribute vectorColumn(LogicalPlan table) {
    Optional<String> name = arguments.text("vector_column");
    List<Attribute> vectors =
        Seqs.toList(table.output()).stream()
            .filter(column -> VectorType.of(column.dataType()).isPresent())
            .toList();
    List<Attribute> chosen =
        vectors.stream()
            .filter(column -> name.map(column.name()::equalsIgnoreCase).orElse(true))
            .toList();
    if (chosen.size() > 1) {
      // The others are attributes.
      chosen =
          chosen.stream().filter(column -> StoredTables.metric(table, column).isPresent()).toList();
    }
    if (name.isEmpty() && !chosen.isEmpty()) {
      String last = chosen.get(chosen.size() - 1).name();
      chosen = chosen.stream().filter(column -> !StoredTables.isSuccessor(table, column)).toList();
      if (chosen.isEmpty()) {
        throw arguments.invalid(
            "vector_column",
            "is missing, and the table's model was changed; name '%s', and use its model"
                .formatted(last));
      }
    }
    if (chosen.size() != 1) {
      throw arguments.invalid(
          "vector_column",
          name.map(text -> "is '" + text + "'").orElse("is missing")
              + "; expected one of the table's columns of type "
              + (VectorType.NAMES + ", ")
              + vectors.stream().map(Attribute::name).toList());
    }
    return chosen.get(0);
  }

  /** A name is the table's column if it has one, as in a subquery. */
  private Expression filter(LogicalPlan table) {
    Function<UnresolvedAttribute, Expression> resolve =
        name ->
            Conversions.toJava(table.resolve(name.nameParts(), table.conf().resolver()))
                .map(Aliases::strip)
                .orElse(name);
    return arguments
        .text("filter")
        .map(this::parse)
        .map(parsed -> parsed.transformUp(Functions.partial(UnresolvedAttribute.class, resolve)))
        .orElse(Literal.TrueLiteral());
  }

  private Expression parse(String text) {
    try {
      return session.sessionState().sqlParser().parseExpression(text);
    } catch (ParseException e) {
      throw new VicinalException(
          ErrorCode.INVALID_FILTER,
          "argument 'filter' of " + function.sqlName() + ": " + e.getMessage(),
          e);
    }
  }

  private Metric metric(String name) {
    List<String> names = Arrays.stream(Metric.values()).map(TableProperties::name).toList();
    return Metric.named(name)
        .orElseThrow(() ->
            arguments.invalid("distance_type", "is '" + name + "'; expected one of " + names));
  }

  private Metric metric(LogicalPlan table, Attribute vector) {
    Optional<Metric> metric =
        arguments
            .text("distance_type")
            .map(this::metric)
            .or(() -> StoredTables.metric(table, vector));
    if (metric.isPresent()) {
      return metric.get();
    }
    throw function == SearchFunction.HYBRID_SEARCH
        ? arguments.invalid(
            "table",
            "has no vector field '%s'; expected a collection or an index directory, so write the"
                    .formatted(vector.name())
                + " rows to one first")
        : arguments.invalid(
            "distance_type",
            "is missing, and column '%s' is no vector field; expected a metric, as 'cosine'"
                .formatted(vector.name()));
  }

  private NearestSpec spec() {
    NearestSpec spec =
        NearestSpec.NEAREST.withK(arguments.integer("num_results").orElse(DEFAULT_RESULTS));
    spec = arguments.flag("exact").orElse(false) ? spec.exact() : spec;
    spec = arguments.number("max_distance").map(Double::floatValue).map(spec::within).orElse(spec);
    spec = arguments.number("recall_target").map(spec::withRecallTarget).orElse(spec);
    return arguments.integer("ef").map(spec::withEf).orElse(spec);
  }
}
