package io.vicinal.api;

import java.util.List;
import java.util.Optional;

/**
 * Describes one change of a collection's schema, for {@link VectorDatabase#updateSchema}.
 *
 * <p>A path names a column, and then the fields of structs within it, outermost first. Lists and
 * the values of maps are passed through: {@code ["authors", "name"]} is the field {@code name} of a
 * column {@code authors} of type {@code list<struct<name: string>>}. Names are case-sensitive.
 * Later releases may add kinds of changes.
 */
public sealed interface SchemaChange {
  /**
   * Returns the schema after some changes, each of which sees the result of those before it.
   *
   * @throws VicinalException {@link ErrorCode#UNKNOWN_FIELD} or {@link ErrorCode#INVALID_ARGUMENT},
   *     naming the column
   */
  static CollectionSchema applyAll(CollectionSchema schema, List<? extends SchemaChange> changes) {
    CollectionSchema next = schema;
    for (SchemaChange change : changes) {
      next = new SchemaEditor(next).apply(change);
    }
    return next;
  }

  /**
   * Adds a nullable column, or a nullable field of a struct, after the others. Present records have
   * no value in it, even if a column of that name was dropped before.
   *
   * @param parent the path of the struct; empty for a column of the table
   * @param column an {@link Attribute} if it has a parent
   */
  record Add(List<String> parent, TableColumn column) implements SchemaChange {
    /** Copies the path. */
    public Add {
      parent = List.copyOf(parent);
    }

    /** Adds a column of the table. */
    public Add(TableColumn column) {
      this(List.of(), column);
    }
  }

  /** Drops a column or a field. Keys, the version column and the last vector field must stay. */
  record Drop(List<String> path) implements SchemaChange {
    /** Refuses an empty path. */
    public Drop {
      path = checked(path);
    }

    /** Drops a column of the table. */
    public Drop(String column) {
      this(List.of(column));
    }
  }

  /** Renames a column or a field, which keeps its values, comment, text index and model. */
  record Rename(List<String> path, String name) implements SchemaChange {
    /** Refuses an empty path and an illegal name. */
    public Rename {
      path = checked(path);
      Names.checkField(name);
    }

    /** Renames a column of the table. */
    public Rename(String column, String name) {
      this(List.of(column), name);
    }
  }

  /** Gives an attribute or a field a type that {@linkplain Widening#holds holds} all its values. */
  record Widen(List<String> path, AttributeType type) implements SchemaChange {
    /** Refuses an empty path. */
    public Widen {
      path = checked(path);
    }

    /** Widens a column of the table. */
    public Widen(String column, AttributeType type) {
      this(List.of(column), type);
    }
  }

  /** Gives a vector field a wider declared type of components. */
  record WidenVector(String column, ElementType type) implements SchemaChange {}

  /** Lets records lack a value in a column or a field that is no part of the primary key. */
  record MakeNullable(List<String> path) implements SchemaChange {
    /** Refuses an empty path. */
    public MakeNullable {
      path = checked(path);
    }

    /** Makes a column of the table nullable. */
    public MakeNullable(String column) {
      this(List.of(column));
    }
  }

  /**
   * Moves a column or a field among its siblings.
   *
   * @param after the name of the sibling that it follows; it is the first if empty
   */
  record Move(List<String> path, Optional<String> after) implements SchemaChange {
    /** Refuses an empty path. */
    public Move {
      path = checked(path);
    }
  }

  /** Sets the comment on a column or a field, or removes it. */
  record SetComment(List<String> path, Optional<String> comment) implements SchemaChange {
    /** Refuses an empty path. */
    public SetComment {
      path = checked(path);
    }
  }

  /** Sets a property of the table, or removes it. */
  record SetProperty(String key, Optional<String> value) implements SchemaChange {}

  private static List<String> checked(List<String> path) {
    if (path.isEmpty()) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT, "Cannot change a column without a path; name the column");
    }
    return List.copyOf(path);
  }
}
