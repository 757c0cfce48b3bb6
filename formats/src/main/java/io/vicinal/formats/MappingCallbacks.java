package io.vicinal.formats;

import io.vicinal.formats.convert.FieldAliases;
import io.vicinal.formats.mapping.MappingListener;
import io.vicinal.formats.value.Remedy;
import java.util.List;
import java.util.Map;

/** Adapts the callbacks of the API to the field mapping, which cannot import this package. */
record MappingCallbacks(DecodingListener listener, ColumnAliases aliases)
    implements MappingListener, FieldAliases {
  @Override
  public void ignored(String field) {
    listener.ignored(field);
  }

  @Override
  public void mayBeDelete(Remedy warning) {
    listener.mayBeDelete(warning.text(), Suggestion.allOf(warning));
  }

  @Override
  public Map<List<String>, Map<String, String>> byParent() {
    return aliases.byParent();
  }

  @Override
  public void unknownAmong(Map<?, ?> fields) {
    aliases.unknownAmong(fields);
  }
}
