"""The keys of a kustomization, as `api/types` of Kustomize 5.8 has them. Kustomize reads them in any letter case."""

from __future__ import annotations

from archlint.importers.expanders.kustomize.editing import is_open, with_entries, with_items
from archlint.production.parts import UNKNOWN_TEXT, Part

_OBJECT = "group version kind name namespace"
_WORDS = {
    "": "apiVersion kind metadata openapi namePrefix nameSuffix namespace commonLabels labels commonAnnotations "
    "patchesStrategicMerge patchesJson6902 patches images imageTags replacements replicas vars sortOptions resources "
    "components crds bases configMapGenerator secretGenerator helmGlobals helmCharts helmChartInflationGenerator "
    "generatorOptions configurations generators transformers validators buildMetadata",
    "patches patchesJson6902": "path patch target options",
    "target select reject": f"{_OBJECT} annotationSelector labelSelector",
    "images imageTags": "name newName newTag tagSuffix digest",
    "replicas": "name count",
    "labels": "pairs includeSelectors includeTemplates includeVolumeClaimTemplates fields",
    "fields": "group version kind path create",
    "replacements": "path source sourceValue targets",
    "source": f"{_OBJECT} fieldPath options",
    "targets": "select reject fieldPaths options",
    "vars": "name objref fieldref",
    "objref": f"{_OBJECT} apiVersion",
    "fieldref": "fieldPath",
    "configMapGenerator secretGenerator": "name namespace behavior literals files envs env options type",
    "options generatorOptions": "allowNameChange allowKindChange delimiter index encoding create labels annotations "
    "disableNameSuffixHash immutable",
    "helmGlobals": "chartHome configHome",
    "helmCharts": "name version repo releaseName namespace additionalValuesFiles valuesFile valuesInline valuesMerge "
    "includeCRDs skipHooks apiVersions kubeVersion nameTemplate skipTests debug devel",
}
_KEYS = {
    holder: {key.lower(): key for key in keys.split()}
    for holders, keys in _WORDS.items()
    for holder in holders.split(" ")
}


def with_canonical_keys(part: Part, unknown: list[tuple[str, Part]], holder: str = "") -> Part:
    """Return a copy of a kustomization with the usual letter case of all keys, and without unknown keys.

    Each unknown entry is appended to `unknown`, with the key of its parent.
    """
    if part.is_list:
        return with_items(part, [with_canonical_keys(item, unknown, holder) for item in part.each()])
    if not part.is_mapping or holder not in _KEYS:
        return part
    entries = []
    for written_key, child in part.items():
        if (key := _KEYS[holder].get(written_key.lower())) is not None:
            # Below the top level, `labels` holds the user's own keys.
            is_data = key == "labels" and holder != ""
            entries.append((key, child if is_data else with_canonical_keys(child, unknown, key)))
        elif UNKNOWN_TEXT not in written_key:
            unknown.append((holder, child))
    return with_entries(part, entries, is_open=is_open(part))
