/** Containers of Azure Blob Storage, through the Azure SDK. */
@NullMarked
package io.vicinal.azure;

import org.jspecify.annotations.NullMarked;
