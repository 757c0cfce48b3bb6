/** The format of an index directory, apart from any file system: docs/format/directory.md. */
@NullMarked
package io.vicinal.core.directory;

import org.jspecify.annotations.NullMarked;
