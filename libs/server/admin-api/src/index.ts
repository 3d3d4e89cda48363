export {
  adminMethods,
  type AdminCall,
  type AdminCaller,
  type AdminHandlers,
  type AdminMethod,
  type AdminRequest,
  type AdminResponse,
  type AdminStream,
  type AdminStreamCall,
  type StreamingMethod,
  type UnaryMethod,
} from './admin-method';
export { enumField, type ListFields } from './lists/list-field';
export { listQuery, type ListQuery, type QueryFields } from './lists/list-query';
export { invalidField } from './requests/invalid-field';
export { isNumberKey, pageOf, requestedPage, type PageFields } from './requests/paging';
export { createRequestValidator, validated, type ValidateRequest } from './requests/request-validator';
export {
  brokerName,
  featureName,
  groupName,
  mirrorLinkName,
  nodeIdIn,
  nodeName,
  partitionIn,
  partitionName,
  resourceId,
  subjectName,
  topicConfigName,
  topicName,
  transactionName,
  userName,
} from './requests/resource-name';
