export { ControllerHistory } from './controller-history';
export { historyRecord, metadataHistory, type HistoryRecord } from './history-record';
export { isAbout, topicOf, znodePaths, type HistorySubject, type TopicNameOf } from './history-subject';
export { metadataAt, Replay, type HistoryPoint, type MetadataMoment } from './metadata-at';
export { RECORD_SCOPES, recordSummary } from './record-summary';
export { shownFields } from './shown-fields';
export { subjectOfResourceName } from './subject-of-resource-name';
export { Explanation, why, type WhyLink } from './why';
