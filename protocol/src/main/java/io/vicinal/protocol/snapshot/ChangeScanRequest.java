package io.vicinal.protocol.snapshot;

import io.vicinal.api.ChangeRange;
import io.vicinal.api.ChangeSelection;
import io.vicinal.api.ChangeType;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Projection;
import io.vicinal.api.VicinalException;
import io.vicinal.protocol.json.Required;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A read of changes: {@code {"collection": "glosses", "from": "monday", "to": "tuesday"}}.
 *
 * @param collection the collection read
 * @param from the earlier snapshot; every record is an insert if absent
 * @param to the later snapshot
 * @param types which rows; all if absent
 * @param fields what is returned beside the id; everything if absent
 * @param part which part of the changes, from 0; all of them if absent
 * @param parts of how many; there if {@code part} is
 */
public record ChangeScanRequest(
    String collection,
    @Nullable String from,
    String to,
    @Nullable List<ChangeType> types,
    @Nullable Projection fields,
    @Nullable Integer part,
    @Nullable Integer parts) {
  /** Refuses a request without collection or end, and one of part and parts without the other. */
  public ChangeScanRequest {
    collection = Required.present(collection, "collection");
    to = Required.present(to, "to");
    types = types == null ? null : Required.elements(types, "types");
    if ((part == null) != (parts == null)) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT, "expected both of the keys 'part' and 'parts', or neither");
    }
  }

  /** The JSON form of a read. */
  public static ChangeScanRequest of(
      String collection, ChangeRange range, ChangeSelection selection) {
    return new ChangeScanRequest(
        collection,
        range.from().orElse(null),
        range.to(),
        selection.types().stream().sorted().toList(),
        selection.projection(),
        selection.part(),
        selection.parts());
  }

  /** The snapshots that are compared. */
  public ChangeRange toRange() {
    return new ChangeRange(Optional.ofNullable(from), to);
  }

  /** What is read of their difference. */
  public ChangeSelection toSelection() {
    ChangeSelection all = ChangeSelection.ALL;
    return new ChangeSelection(
        types == null ? all.types() : Set.copyOf(types),
        Objects.requireNonNullElse(fields, all.projection()),
        Objects.requireNonNullElse(part, all.part()),
        Objects.requireNonNullElse(parts, all.parts()));
  }
}
