package io.vicinal.cluster.shared.version;

import io.vicinal.cluster.metadata.MetadataLog;
import io.vicinal.cluster.shared.version.VersionStore.Listing;
import io.vicinal.core.catalog.CatalogEntry;
import io.vicinal.core.directory.VersionFolder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Deletes the versions whose collection no longer has their name, because it was dropped, renamed
 * or replaced, or is no longer shared. The cluster must own the store. Thread safe.
 */
public record FormerVersions(VersionStore versions, MetadataLog metadata) {
  /** Returns whether some must stay until a collection has published under its present name. */
  public boolean sweep() {
    List<Listing> listings = versions.listAll();
    if (listings.stream().allMatch(each -> former(each, metadata.entries()).isEmpty())) {
      return false;
    }
    // This catalog is later than the listing, so it knows every collection that has written there.
    metadata.awaitLatest();
    List<CatalogEntry> catalog = metadata.entries();
    List<CatalogEntry> unpublished =
        catalog.stream()
            .filter(entry -> VersionPublisher.hasVersions(entry) && !isPublished(entry, listings))
            .toList();
    boolean keepsSome = false;
    for (Listing listing : listings) {
      List<VersionFolder> former = new ArrayList<>(former(listing, catalog));
      if (former.isEmpty() || versions.awaitsPromotion(listing, catalog)) {
        continue;
      }
      // The latest one is all that a standby has of a renamed or a replaced collection.
      if (unpublished.stream()
          .anyMatch(each -> isNamed(each, listing) || versions.endsWith(each, listing))) {
        keepsSome |= listing.latest().filter(former::remove).isPresent();
      }
      versions.delete(listing, former);
    }
    return keepsSome;
  }

  private static boolean isNamed(CatalogEntry entry, Listing listing) {
    return entry.spec().name().equals(listing.collection());
  }

  private boolean isPublished(CatalogEntry entry, List<Listing> listings) {
    return listings.stream()
        .anyMatch(each -> isNamed(entry, each) && versions.endsWith(entry, each));
  }

  /** What is not of the collection that has the name. That collection deletes the drafts itself. */
  private List<VersionFolder> former(Listing listing, List<CatalogEntry> catalog) {
    Optional<CatalogEntry> present =
        catalog.stream()
            .filter(entry -> VersionPublisher.hasVersions(entry) && isNamed(entry, listing))
            .findAny();
    return listing.all().stream()
        .filter(version ->
            present.isEmpty()
                || (listing.isPublished(version)
                    && !versions.isOf(present.get(), listing, version)))
        .toList();
  }
}
